package dev.torc.compat.ordered;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Each {@link Idiom} holds on clusters of each size, and no request fails. */
@OnSharedCluster
@Tag("system")
class IdiomsTest {
  /** Shows that the idioms ask for no more than Redis gives. */
  @TestFactory
  Stream<DynamicTest> eachIdiomHoldsOnRedis() {
    var redis = RedisServer.start();
    return idioms(List.of(redis.port())).onClose(redis::close);
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicTest> eachIdiomHoldsOnOneNode() {
    return idiomsOnNew(1);
  }

  @TestFactory
  Stream<DynamicTest> eachIdiomHoldsOnThreeNodes() {
    return idioms(SharedCluster.get().ports());
  }

  /** Here an executor is no replica of some keys. */
  @TestFactory
  @Tag("long")
  Stream<DynamicTest> eachIdiomHoldsOnFiveNodes() {
    return idiomsOnNew(5);
  }

  private static Stream<DynamicTest> idiomsOnNew(int nodes) {
    var cluster = Cluster.start("idioms", nodes, "request.timeout=10s");
    return idioms(cluster.ports()).onClose(cluster::close);
  }

  private static Stream<DynamicTest> idioms(List<Integer> ports) {
    return DynamicTest.stream(Stream.of(Idiom.values()), Idiom::name, idiom -> idiom.assertHolds(ports));
  }
}
