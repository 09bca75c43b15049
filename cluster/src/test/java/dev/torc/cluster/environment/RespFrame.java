package dev.torc.cluster.environment;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * One reply of RESP2 or RESP3 as it is on the wire, with one char for each byte. It is the reader of the tests, and
 * shares no code with the product that they check.
 *
 * @param rest the first line after the type
 * @param body the content of a bulk or verbatim string; otherwise null
 * @param items of an array, a set or a push, or the keys and values of a map
 */
public record RespFrame(char type, String rest, String body, List<RespFrame> items) {

  /** @throws EOFException if the stream ends before the reply does */
  public static RespFrame read(InputStream in) throws IOException {
    String line = line(in);
    char type = line.charAt(0);
    String rest = line.substring(1);
    return switch (type) {
      case '$', '=' -> new RespFrame(type, rest, body(in, Integer.parseInt(rest)), List.of());
      case '*', '~', '>' -> new RespFrame(type, rest, null, items(in, Integer.parseInt(rest)));
      case '%' -> new RespFrame(type, rest, null, items(in, 2 * Integer.parseInt(rest)));
      default -> new RespFrame(type, rest, null, List.of());
    };
  }

  /** The next line, without its end. */
  public static String line(InputStream in) throws IOException {
    var line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("closed by the server");
      }
      line.append((char) next);
    }
    line.setLength(line.length() - 1);
    return line.toString();
  }

  private static String body(InputStream in, int size) throws IOException {
    if (size < 0) {
      return null;
    }
    byte[] bytes = in.readNBytes(size + 2);
    if (bytes.length < size + 2) {
      throw new EOFException("in a bulk string");
    }
    return new String(bytes, 0, size, StandardCharsets.ISO_8859_1);
  }

  private static List<RespFrame> items(InputStream in, int count) throws IOException {
    var items = new ArrayList<RespFrame>();
    while (items.size() < count) {
      items.add(read(in));
    }
    return items;
  }

  /** Whether a string or an array is missing, as RESP2 says it. */
  public boolean isNil() {
    return (type == '$' || type == '*') && rest.equals("-1");
  }

  /** The same bytes again. */
  public String raw() {
    var raw = new StringBuilder().append(type).append(rest).append("\r\n");
    if (body != null) {
      raw.append(body).append("\r\n");
    }
    items.forEach(item -> raw.append(item.raw()));
    return raw.toString();
  }
}
