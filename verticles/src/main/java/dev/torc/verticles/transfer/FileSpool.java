package dev.torc.verticles.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.RdbFileWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/** A queue in a temporary file. The file has no name, so it ends with the process. */
public final class FileSpool implements RdbFileWriter.Spool, AutoCloseable {
  private final Path directory;
  /** Null before the first item. */
  private FileChannel file;
  private long count;

  public FileSpool(Path directory) {
    this.directory = directory;
  }

  @Override
  public void add(Bytes item) {
    try {
      if (file == null) {
        file = FileChannel.open(Files.createTempFile(directory, "export-", ".tmp"), StandardOpenOption.READ,
            StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
      }
      var out = new DataOutputStream(Channels.newOutputStream(file));
      out.writeInt(item.size());
      out.write(item.array());
      count++;
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  @Override
  public void drain(Consumer<Bytes> items) {
    if (count == 0) {
      return;
    }
    try {
      var in = new DataInputStream(Channels.newInputStream(file.position(0)));
      for (; count > 0; count--) {
        items.accept(Bytes.of(in.readNBytes(in.readInt())));
      }
      file.truncate(0);
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  private TransferException failure(IOException failed) {
    return new TransferException("a temporary file in " + directory + " cannot be used: " + failed, failed);
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException failed) {
      throw failure(failed);
    }
  }
}
