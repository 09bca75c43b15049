package dev.torc.verticles.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads replies from memory, or from a stream that blocks. It counts its bytes, because a replication offset does that.
 */
public final class RespInput {
  /** The start of the error that stands for a string above the limit. Its length follows. */
  private static final String TOO_LONG = "TOOLONG ";
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MOST_DEPTH = 16;

  private final InputStream in;
  private final byte[] buffer;
  private int at;
  private int end;
  private long filledBytes;

  public RespInput(InputStream in) {
    this(in, new byte[BUFFER_BYTES], 0);
  }

  private RespInput(InputStream in, byte[] buffer, int end) {
    this.in = in;
    this.buffer = buffer;
    this.end = end;
    this.filledBytes = end;
  }

  /** The reply as a client of RESP2 gets it. */
  public static RespValue asReceived(RespValue reply) {
    var out = new RespBuffer();
    RespEncoder.encode(reply, RespVersion.RESP2, out);
    try {
      return new RespInput(InputStream.nullInputStream(), out.array(), out.size()).next(Integer.MAX_VALUE);
    } catch (IOException incomplete) {
      throw new UncheckedIOException(incomplete);
    }
  }

  /** The elements of an array in RESP2 or RESP3, still encoded. Empty for nil and for any other reply. */
  public static Optional<List<RespValue>> elements(Bytes reply) {
    var in = new RespInput(InputStream.nullInputStream(), reply.array(), reply.size());
    var elements = new ArrayList<RespValue>();
    try {
      long count = reply.size() > 0 && reply.at(0) == '*' ? number(in.line()) : -1;
      for (int from = in.at; elements.size() < count; from = in.at) {
        in.skip();
        elements.add(new RespValue.Encoded(reply.slice(from, in.at)));
      }
      return count < 0 ? Optional.empty() : Optional.of(elements);
    } catch (IOException incomplete) {
      throw new UncheckedIOException(incomplete);
    }
  }

  /** Moves behind the next value, which is in memory. */
  private void skip() throws IOException {
    for (long left = 1; left > 0; left--) {
      var line = line();
      switch (line.charAt(0)) {
        case '$', '=', '!' -> at += number(line) < 0 ? 0 : (int) number(line) + 2;
        case '*', '~', '>' -> left += Math.max(0, number(line));
        case '%' -> left += 2 * number(line);
        default -> {
        }
      }
    }
  }

  /** The length of a string that was too long; 0 for any other value. */
  public static long excess(RespValue value) {
    return value instanceof RespValue.Error error && error.text().startsWith(TOO_LONG)
        ? Long.parseLong(error.text().substring(TOO_LONG.length()))
        : 0;
  }

  /** The bytes that it has returned or skipped. */
  public long position() {
    return filledBytes - (end - at);
  }

  /** Skips the annotations of an append-only file. False at the end of the input. */
  public boolean hasNext() throws IOException {
    try {
      for (fill(); buffer[at] == '#'; fill()) {
        line();
      }
      return true;
    } catch (EOFException ended) {
      return false;
    }
  }

  /** @param maxBytes a longer string is skipped, and an error with its {@link #excess} takes its place */
  public RespValue next(int maxBytes) throws IOException {
    return next(maxBytes, 0);
  }

  private RespValue next(int maxBytes, int depth) throws IOException {
    var line = line();
    return switch (depth > MOST_DEPTH ? ' ' : line.charAt(0)) {
      case '+' -> RespValue.simple(line.substring(1));
      case '-' -> RespValue.error(line.substring(1));
      case ':' -> RespValue.integer(number(line));
      case '$' -> bulk(number(line), maxBytes);
      case '*' -> {
        var items = new ArrayList<RespValue>();
        long count = number(line);
        while (items.size() < count) {
          items.add(next(maxBytes, depth + 1));
        }
        yield count < 0 ? RespValue.NIL : RespValue.array(items);
      }
      default -> throw noResp(line);
    };
  }

  private RespValue bulk(long size, int maxBytes) throws IOException {
    if (size < 0) {
      return RespValue.NIL;
    }
    var bytes = new byte[size > maxBytes ? buffer.length : (int) size];
    for (long done = 0; done < size;) {
      int from = size > maxBytes ? 0 : (int) done;
      done += read(bytes, from, (int) Math.min(size - done, bytes.length - from));
    }
    nextByte();
    nextByte();
    return size > maxBytes ? RespValue.error(TOO_LONG + size) : RespValue.bulk(Bytes.of(bytes));
  }

  /** The next line that is not empty. Redis sends empty ones while it prepares a snapshot. */
  public String line() throws IOException {
    var line = new StringBuilder();
    for (int next = nextByte(); next != '\n' || line.isEmpty(); next = nextByte()) {
      if (next != '\r' && next != '\n') {
        line.append((char) next);
      }
      if (line.length() > buffer.length) {
        throw noResp(line.toString());
      }
    }
    return line.toString();
  }

  /** The number behind the first character. */
  public static long number(String line) {
    return Decimal.parse(Bytes.of(line.substring(1))).orElseThrow(() -> noResp(line));
  }

  private static TransferException noResp(String line) {
    return new TransferException("the server does not speak the protocol of Redis: it has sent "
        + QuotedWord.of(Bytes.of(line.substring(0, Math.min(40, line.length())))));
  }

  /** Reads at least one byte, and returns their number. */
  public int read(byte[] into, int from, int most) throws IOException {
    fill();
    int count = Math.min(most, end - at);
    System.arraycopy(buffer, at, into, from, count);
    at += count;
    return count;
  }

  private int nextByte() throws IOException {
    fill();
    return buffer[at++] & 0xff;
  }

  private void fill() throws IOException {
    while (at == end) {
      int count = in.read(buffer);
      if (count < 0) {
        throw new EOFException("the connection was closed");
      }
      at = 0;
      end = count;
      filledBytes += count;
    }
  }
}
