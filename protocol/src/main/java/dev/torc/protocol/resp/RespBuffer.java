package dev.torc.protocol.resp;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A growing buffer of bytes for a socket, which is reused after it is emptied. It is not thread-safe. */
public final class RespBuffer {
  private static final int FIRST_BYTES = 256;
  private static final int LARGE_BYTES = 1 << 20;
  private static final int KEPT_BYTES = 64 * 1024;
  private static final int PIECE_BYTES = 256 * 1024;

  private byte[] array = new byte[FIRST_BYTES];
  private int size;
  /** What was written before the bytes of the array; null unless the buffer has pieces. */
  private List<byte[]> pieces;
  private long piecesBytes;

  /**
   * A buffer that never holds a large array of its own. It keeps large values without a copy, and cuts the rest into
   * pieces. {@link #takePieces} returns them. The other methods concern only the bytes behind the last piece.
   */
  public static RespBuffer inPieces() {
    var buffer = new RespBuffer();
    buffer.pieces = new ArrayList<>();
    return buffer;
  }

  /** The number of bytes in the pieces and behind them. */
  public long wholeSize() {
    return piecesBytes + size;
  }

  /** Removes the pieces, and returns them in their order. The arrays must not be changed. */
  public List<byte[]> takePieces() {
    if (piecesBytes == 0) {
      return List.of();
    }
    var taken = pieces;
    pieces = new ArrayList<>();
    piecesBytes = 0;
    return taken;
  }

  /** Returns the pieces and the bytes behind them as one array, and empties the buffer. */
  public byte[] takeWhole() {
    if (piecesBytes == 0) {
      return take();
    }
    endPiece();
    var whole = new byte[Math.toIntExact(piecesBytes)];
    int at = 0;
    for (var piece : takePieces()) {
      System.arraycopy(piece, 0, whole, at, piece.length);
      at += piece.length;
    }
    return whole;
  }

  private void endPiece() {
    addPiece(Arrays.copyOf(array, size));
    size = 0;
  }

  private void addPiece(byte[] piece) {
    pieces.add(piece);
    piecesBytes += piece.length;
  }

  /** The number of bytes that were written since the last {@link #clear()}. */
  public int size() {
    return size;
  }

  /** The underlying array. Its first {@link #size()} bytes are valid until the next write. */
  public byte[] array() {
    return array;
  }

  /** Returns the written bytes as an array of exact size, and empties the buffer. */
  public byte[] take() {
    if (size == array.length) {
      var whole = array;
      array = new byte[FIRST_BYTES];
      size = 0;
      return whole;
    }
    var taken = Arrays.copyOf(array, size);
    clear();
    return taken;
  }

  /** Empties the buffer, and frees its memory beyond 64 KB. */
  public void clear() {
    size = 0;
    if (array.length > KEPT_BYTES) {
      array = new byte[FIRST_BYTES];
    }
  }

  /** Reserves space for the CR LF that follows, so that a large value is not copied again for it. */
  void write(byte[] bytes) {
    if (pieces != null && bytes.length >= KEPT_BYTES) {
      endPiece();
      addPiece(bytes);
      return;
    }
    reserve(bytes.length + 2);
    System.arraycopy(bytes, 0, array, size, bytes.length);
    size += bytes.length;
  }

  /** Writes the type's first byte, the number, and CR LF. */
  void writeHeader(char type, long number) {
    reserve(24);
    array[size++] = (byte) type;
    writeDecimal(number);
    array[size++] = '\r';
    array[size++] = '\n';
  }

  void writeCrLf() {
    reserve(2);
    array[size++] = '\r';
    array[size++] = '\n';
  }

  void writeByte(int value) {
    reserve(1);
    array[size++] = (byte) value;
  }

  private void writeDecimal(long number) {
    if (number >= 0 && number < 10) {
      array[size++] = (byte) ('0' + number);
      return;
    }
    long rest = number > 0 ? -number : number; // The loop uses negative numbers, because their range is larger by one.
    int digits = 1;
    for (long i = rest; i <= -10; i /= 10) {
      digits++;
    }
    if (number < 0) {
      array[size++] = '-';
    }
    for (int i = size + digits - 1; i >= size; i--) {
      array[i] = (byte) ('0' - rest % 10);
      rest /= 10;
    }
    size += digits;
  }

  private void reserve(int more) {
    if (size >= PIECE_BYTES && pieces != null) {
      endPiece();
    }
    if (array.length - size < more) {
      long wanted = Math.max((long) size + more,
          array.length + (long) (array.length < LARGE_BYTES ? array.length : array.length / 4));
      array = Arrays.copyOf(array, (int) Math.min(Integer.MAX_VALUE - 8L, wanted));
    }
  }
}
