package dev.torc.engine.files;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The framing of RocksDB's write-ahead logs and manifests. The Java interface of RocksDB does not say where such a file
 * is damaged, and skips a whole block behind a damaged byte.
 *
 * <pre>
 * file     = blocks of 32 KB, each with whole fragments and up to 6 bytes of padding
 * fragment = checksum (4) length (2) type (1) bytes
 * </pre>
 */
public final class LogFile {
  private static final int BLOCK = 32 << 10;
  private static final int HEAD = 7;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int MIDDLE = 3;
  private static final int LAST = 4;

  /** The types of a log that reuses an older file. Torc writes no such log, so only damage has them. */
  private static final Set<Integer> RECYCLED = Set.of(5, 6, 7, 8, 11, 131);

  /** No type of RocksDB has this bit. */
  private static final int UNKNOWN_BIT = 0x40;

  /** Receives the content of a file in its order. */
  public interface Visitor {
    /** It gets only so much of each record. With long keys, one record of a manifest can exceed the heap. */
    int wantedBytes();

    void onRecord(byte[] record) throws IOException;

    /**
     * Bytes that belong to no whole record. One damaged place may be reported more than once.
     *
     * @param offset the end of the last whole record before them
     * @param isCutShort whether the file ends within a record, as after a kill
     */
    void onFault(long offset, boolean isCutShort);
  }

  private final Visitor visitor;
  private final ByteBuffer block = newBlock();

  /** The fragments of the present record; null between two records. */
  private ByteArrayOutputStream begun;
  private long wholeBytes;
  private boolean isSearching;

  private LogFile(Visitor visitor) {
    this.visitor = visitor;
  }

  /** Passes each readable record on, also those behind damage. A block that cannot be read counts as damaged. */
  public static void read(Path file, Visitor visitor) throws IOException {
    try (var channel = FileChannel.open(file)) {
      var reader = new LogFile(visitor);
      long size = channel.size();
      for (long offset = 0; offset < size; offset += BLOCK) {
        if (load(reader.block, channel, offset)) {
          reader.readBlock(offset);
        } else {
          reader.fault(false);
        }
      }
      if (reader.begun != null) {
        reader.fault(true);
      }
    }
  }

  /** The new length is on disk when this returns. */
  public static void cut(Path file, long bytes) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes).force(true);
    }
  }

  /**
   * Sets one bit in each damaged head that has the type of a recycled log, so that RocksDB takes it for a wrong
   * checksum. Its reader would parse such a head again without end. No readable record changes. A file without such a
   * head is only read.
   */
  public static void maskRecycledTypes(Path file) throws IOException {
    for (long offset : recycledTypes(file)) {
      try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        var type = ByteBuffer.allocate(1);
        channel.read(type, offset);
        channel.write(type.put(0, (byte) (type.get(0) | UNKNOWN_BIT)).clear(), offset);
      }
    }
  }

  /** RocksDB reads each block up to its first damaged head, also behind a damaged block. */
  private static List<Long> recycledTypes(Path file) {
    var offsets = new ArrayList<Long>();
    var block = newBlock();
    try (var channel = FileChannel.open(file)) {
      long size = channel.size();
      for (long offset = 0; offset < size && load(block, channel, offset); offset += BLOCK) {
        int at = 0;
        while (isFragment(block, at)) {
          at = end(block, at);
        }
        if (at + HEAD <= block.limit() && RECYCLED.contains(Byte.toUnsignedInt(block.get(at + 6)))) {
          offsets.add(offset + at + 6);
        }
      }
    } catch (IOException unreadable) {
      // RocksDB meets the same error, and reports it.
    }
    return offsets;
  }

  private static ByteBuffer newBlock() {
    return ByteBuffer.allocate(BLOCK).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static int end(ByteBuffer block, int at) {
    return at + HEAD + (at + HEAD > block.limit() ? 0 : block.getChar(at + 4));
  }

  private static boolean isFragment(ByteBuffer block, int at) {
    int end = end(block, at);
    return end <= block.limit() && block.get(at + 6) != 0
        && block.getInt(at) == checksum(block.get(at + 6), block.array(), at + HEAD, end);
  }

  private static boolean load(ByteBuffer block, FileChannel channel, long offset) {
    try {
      block.clear();
      for (int read = 0; read >= 0 && block.hasRemaining();) {
        read = channel.read(block, offset + block.position());
      }
      block.flip();
      return true;
    } catch (IOException unreadable) {
      return false;
    }
  }

  private void readBlock(long offset) throws IOException {
    int at = 0;
    while (at < block.limit() && BLOCK - at >= HEAD) {
      int end = end(block, at);
      if (isFragment(block, at)) {
        onFragment(block.get(at + 6), at + HEAD, end, offset);
        at = end;
      } else {
        if (!isSearching) {
          fault(end > block.limit() && end <= BLOCK);
        }
        at++;
      }
    }
  }

  private void onFragment(int type, int from, int end, long offset) throws IOException {
    isSearching = false;
    boolean continues = type == MIDDLE || type == LAST;
    if (continues != (begun != null)) {
      fault(false);
    }
    begun = continues ? begun : new ByteArrayOutputStream();
    if (begun == null) {
      return;
    }
    begun.write(block.array(), from, Math.min(end - from, visitor.wantedBytes() - begun.size()));
    if (type != FIRST && type != MIDDLE) {
      // Other types describe the log itself.
      if (type == FULL || type == LAST) {
        visitor.onRecord(begun.toByteArray());
      }
      begun = null;
      wholeBytes = offset + end;
    }
  }

  private void fault(boolean isCutShort) {
    visitor.onFault(wholeBytes, isCutShort);
    begun = null;
    isSearching = true;
  }

  private static int checksum(int type, byte[] bytes, int from, int end) {
    var crc = new CRC32C();
    crc.update(type);
    crc.update(bytes, from, end - from);
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }

  /** Writes a new file, without a sync. */
  public static final class Writer implements AutoCloseable {
    private final OutputStream out;
    private int left = BLOCK;

    public Writer(Path file) throws IOException {
      out = new BufferedOutputStream(Files.newOutputStream(file), BLOCK);
    }

    public void add(byte[] record) throws IOException {
      boolean isFirst = true;
      for (int from = 0, end; from < record.length; from = end, isFirst = false) {
        if (left < HEAD) {
          out.write(new byte[left]);
          left = BLOCK;
        }
        end = Math.min(record.length, from + left - HEAD);
        int type = end == record.length ? (isFirst ? FULL : LAST) : (isFirst ? FIRST : MIDDLE);
        out.write(ByteBuffer.allocate(HEAD).order(ByteOrder.LITTLE_ENDIAN).putInt(checksum(type, record, from, end))
            .putChar((char) (end - from)).put((byte) type).array());
        out.write(record, from, end - from);
        left -= HEAD + end - from;
      }
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }
}
