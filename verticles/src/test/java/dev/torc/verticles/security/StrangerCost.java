package dev.torc.verticles.security;

import dev.torc.protocol.binary.MalformedException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/** Prints the processor time that a node needs to refuse a datagram of a sender without the secret. */
final class StrangerCost {
  private static final int ROUNDS = 5;
  private static final int DATAGRAMS = 100_000;
  private static final int BYTES = 1_200;

  private StrangerCost() {}

  public static void main(String[] arguments) {
    var node = new SealedDatagrams(new Secrets(List.of("a-secret-of-the-cluster"), Optional.empty())::current,
        new SecureRandom());
    var forged = new byte[DATAGRAMS][];
    long now = System.currentTimeMillis();
    for (int i = 0; i < DATAGRAMS; i++) {
      forged[i] = new SealedDatagrams(new Secrets(List.of("another-secret-of-the-cluster"), Optional.empty())::current,
          new SecureRandom())
          .sealed(new byte[BYTES], now).orElseThrow();
    }
    for (int round = 0; round < ROUNDS; round++) {
      long begin = System.nanoTime();
      int refused = 0;
      for (var datagram : forged) {
        try {
          node.open(datagram, now);
        } catch (MalformedException stranger) {
          refused++;
        }
      }
      System.out.printf("%.1f µs for each of %d%n", (System.nanoTime() - begin) / 1e3 / refused, refused);
    }
  }
}
