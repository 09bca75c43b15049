package dev.torc.verticles.transfer;

import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/** The keys of an export, a few at a time. */
public interface KeyPages {
  interface Visitor {
    /** @param server has these keys until the call returns */
    void onPage(KeyServer server, int database, List<Bytes> names);
  }

  void forEach(Visitor visitor);

  /**
   * The keys that SCAN lists. They are of one moment only if nothing writes to the server.
   *
   * @param databases so many are read, from 0 on
   */
  static KeyPages scanned(KeyServer server, int databases, BiPredicate<Integer, Bytes> isWanted) {
    return visitor -> {
      var scanner = new KeyScanner(server, Integer.MAX_VALUE);
      IntStream.range(0, databases).forEach(database -> scanner.scan(database, KeyScanner.START,
          (names, cursor) -> visitor.onPage(server, database,
              names.stream().filter(name -> isWanted.test(database, name)).toList())));
    };
  }
}
