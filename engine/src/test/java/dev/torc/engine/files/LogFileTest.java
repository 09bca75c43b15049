package dev.torc.engine.files;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
  private static final int RECORD_BYTES = 16 << 20;

  @Test
  void aStartHoldsNoWholeRecordOfTheManifestOrTheLog(@TempDir Path directory) throws IOException {
    for (var name : List.of(DatabaseFiles.MANIFEST + "000001", "000002.log")) {
      try (var file = new LogFile.Writer(directory.resolve(name))) {
        file.add(ByteBuffer.allocate(RECORD_BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(1).putInt(7).array());
      }
    }
    var files = new DatabaseFiles(directory);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    boolean hasManifest = files.have(new DatabaseFiles.Manifest(1, RECORD_BYTES));
    long last = WriteAheadLog.inspect(files).last();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(RECORD_BYTES / 2);
    assertThat(hasManifest).isTrue();
    assertThat(last).isEqualTo(7);
  }
}
