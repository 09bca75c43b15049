package dev.torc.cli.transfer;

import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.rdb.RdbFile;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** An RDB file on disk. */
record RdbSource(Path file) implements KeySource {
  /**
   * @param elements of collections, and strings
   * @param streamDatabase as {@link RdbFile#streamDatabase}
   */
  record Checked(long elements, int streamDatabase) {}

  static RdbSource of(String name) {
    var file = Path.of(name);
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new ConfigException("SOURCE", name.replaceFirst("(?s).*@", "***@"),
          "an RDB file that can be read twice, or " + RedisSource.FORM);
    }
    return new RdbSource(file);
  }

  /** It differs for another file, and after a change of this one. */
  String identity() {
    return file.toAbsolutePath().normalize() + " of " + Instant.ofEpochMilli(file.toFile().lastModified());
  }

  long bytes() {
    return file.toFile().length();
  }

  /** Reads the whole file, so that damage is found before anything is written. */
  Checked check(int maxBytes, AtomicLong readBytes) {
    var elements = new AtomicLong();
    int database = read(maxBytes, readBytes, new KeySink() {
      @Override
      public void onPart(DumpedPart part) {
        elements.addAndGet(part.count());
      }

      @Override
      public void onUnfit(DumpedPart.Head head, String why) {}
    });
    return new Checked(elements.get(), database);
  }

  @Override
  public void readAll(String step, int maxBytes, KeySink sink, TransferReport report) {
    check(maxBytes, report.begin("checking the file", "bytes", bytes()));
    read(maxBytes, report.begin(step, "bytes", bytes()), sink);
  }

  /** Returns {@link RdbFile#streamDatabase}. */
  int read(int maxBytes, AtomicLong readBytes, KeySink sink) {
    try (var in = Files.newInputStream(file)) {
      var reader = new RdbFile((into, from, most) -> {
        try {
          int count = in.read(into, from, most);
          readBytes.addAndGet(Math.max(0, count));
          return count;
        } catch (IOException failed) {
          throw unreadable(failed);
        }
      }, maxBytes, sink);
      reader.read();
      return reader.streamDatabase();
    } catch (RdbFile.Unreadable refused) {
      throw new TransferException(file + " " + refused.getMessage(), refused);
    } catch (IOException failed) {
      throw unreadable(failed);
    }
  }

  private TransferException unreadable(IOException failed) {
    return new TransferException(file + " cannot be read: " + failed, failed);
  }
}
