package dev.torc.protocol.collection;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** The name that {@code XADD … IDMPAUTO} gives a message. It does not depend on the order of the fields. */
public final class MessageName {
  private static final int BYTES = 16;

  private MessageName() {}

  public static Bytes of(List<Bytes> fields) {
    try {
      var digest = MessageDigest.getInstance("SHA-256");
      IntStream.range(0, fields.size() / 2).mapToObj(i -> fields.subList(2 * i, 2 * i + 2))
          .sorted(Comparator.<List<Bytes>, Bytes>comparing(List::getFirst).thenComparing(List::getLast))
          .flatMap(List::stream).forEachOrdered(word -> {
            digest.update(BigEndian.of(word.size()).array());
            digest.update(word.array());
          });
      return Bytes.of(digest.digest()).slice(0, BYTES);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("each JDK has SHA-256", impossible);
    }
  }
}
