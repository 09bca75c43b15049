package dev.torc.client;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** Cuts the bytes of a connection into replies of RESP3. Its memory follows the bytes that have arrived. */
final class ReplyParser {
  private static final int FIRST_BYTES = 4 << 10;
  private static final int KEPT_BYTES = 256 << 10;
  private static final int MOST_LINE_BYTES = 16 << 20;
  private static final int MOST_STRING_BYTES = 512 << 20;
  private static final int MOST_LEVELS = 2_000;
  /** Such as {@code txt:}, before a verbatim string. */
  private static final int FORMAT_BYTES = 4;

  /** An array, a map or a push whose items have not all arrived. */
  private record Open(byte type, long count, List<TorcReply> items) {}

  private final Consumer<TorcReply> onReply;
  private final Consumer<TorcReply> onPush;
  private final Deque<Open> open = new ArrayDeque<>();
  private byte[] bytes = new byte[FIRST_BYTES];
  private int at;
  private int end;

  ReplyParser(Consumer<TorcReply> onReply, Consumer<TorcReply> onPush) {
    this.onReply = onReply;
    this.onPush = onPush;
  }

  /** @throws IOException if the bytes are not RESP */
  void feed(Buffer data) throws IOException {
    makeRoom(data.length());
    data.getBytes(bytes, end);
    end += data.length();
    boolean goesOn = true;
    while (goesOn && at < end) {
      goesOn = readItem();
    }
    if (at == end) {
      at = 0;
      end = 0;
      bytes = bytes.length > KEPT_BYTES ? new byte[FIRST_BYTES] : bytes;
    }
  }

  private void makeRoom(int more) {
    if (bytes.length - end < more) {
      int needed = end - at + more;
      var next = needed > bytes.length ? new byte[needed + needed / 2] : bytes;
      System.arraycopy(bytes, at, next, 0, end - at);
      bytes = next;
      end -= at;
      at = 0;
    }
  }

  /** False if more bytes are needed. */
  private boolean readItem() throws IOException {
    byte type = bytes[at];
    if ("$=+-:,(#_*~%>".indexOf(type) < 0) {
      throw new IOException("the answer is not RESP");
    }
    int from = at + 1;
    int to = endOfLine(from);
    if (to < 0) {
      return false;
    }
    if (type == '$' || type == '=') {
      return readString(number(from, to), to + 2, type == '=' ? FORMAT_BYTES : 0);
    }
    at = to + 2;
    switch (type) {
      case '+', '(' -> add(TorcReply.of(TorcReply.Kind.STRING, Arrays.copyOfRange(bytes, from, to)), type);
      case '-' -> add(TorcReply.of(TorcReply.Kind.ERROR, Arrays.copyOfRange(bytes, from, to)), type);
      case ',' -> add(TorcReply.of(TorcReply.Kind.DOUBLE, Arrays.copyOfRange(bytes, from, to)), type);
      case ':' -> add(TorcReply.of(number(from, to)), type);
      case '#' -> add(TorcReply.of(bytes[from] == 't' ? 1 : 0), type);
      case '_' -> add(TorcReply.NIL, type);
      default -> begin(type, number(from, to));
    }
    return true;
  }

  private int endOfLine(int from) throws IOException {
    for (int i = from; i + 1 < end; i++) {
      if (bytes[i] == '\r' && bytes[i + 1] == '\n') {
        return i;
      }
    }
    if (end - from > MOST_LINE_BYTES) {
      throw new IOException("the answer has a line of more than " + MOST_LINE_BYTES + " bytes");
    }
    return -1;
  }

  private long number(int from, int to) throws IOException {
    boolean isNegative = bytes[from] == '-';
    long number = 0;
    for (int i = isNegative ? from + 1 : from; i < to; i++) {
      if (bytes[i] < '0' || bytes[i] > '9') {
        throw new IOException("the answer is not RESP");
      }
      number = number * 10 + bytes[i] - '0';
    }
    return isNegative ? -number : number;
  }

  private boolean readString(long length, int from, int skipped) throws IOException {
    if (length == -1) {
      at = from;
      add(TorcReply.NIL, (byte) '_');
      return true;
    }
    if (length < skipped || length > MOST_STRING_BYTES) {
      throw new IOException("the answer has a string of " + length + " bytes; allowed: " + MOST_STRING_BYTES);
    }
    if (end - from < length + 2) {
      return false;
    }
    at = from + (int) length + 2;
    add(TorcReply.of(TorcReply.Kind.STRING, Arrays.copyOfRange(bytes, from + skipped, at - 2)), (byte) '$');
    return true;
  }

  private void begin(byte type, long count) throws IOException {
    if (count > Integer.MAX_VALUE || open.size() == MOST_LEVELS) {
      throw new IOException("the answer has " + count + " items at a depth of " + open.size());
    }
    if (count > 0) {
      open.push(new Open(type, type == '%' ? 2 * count : count, new ArrayList<>()));
    } else {
      add(count < 0 ? TorcReply.NIL : whole(type, List.of()), type);
    }
  }

  private static TorcReply whole(byte type, List<TorcReply> items) {
    return TorcReply.of(type == '%' ? TorcReply.Kind.MAP : TorcReply.Kind.ARRAY, items);
  }

  private void add(TorcReply item, byte itsType) {
    var done = item;
    byte type = itsType;
    while (!open.isEmpty()) {
      var outer = open.peek();
      outer.items.add(done);
      if (outer.items.size() < outer.count) {
        return;
      }
      open.pop();
      type = outer.type;
      done = whole(type, outer.items);
    }
    (type == '>' ? onPush : onReply).accept(done);
  }
}
