package dev.torc.compat.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.resp.RespSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster whose nodes a test starts, kills and exchanges one by one. Node 0 always runs. */
final class Site implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(180);

  private final SingleNodes nodes;
  private final SingleNodes.Launcher launcher;
  private final int founders;
  private final List<Integer> members = new ArrayList<>();

  /** No node runs yet. One more than the founders may join. */
  Site(int founders, SingleNodes.Launcher launcher) {
    this.nodes = new SingleNodes("ways", founders + 1);
    this.launcher = launcher;
    this.founders = founders;
    IntStream.range(0, founders).forEach(members::add);
  }

  static String name(int node) {
    return "n" + (node + 1);
  }

  List<Integer> members() {
    return members;
  }

  int port() {
    return nodes.port(0);
  }

  Path home(int node) {
    return nodes.home(name(node));
  }

  String addresses() {
    return IntStream.range(0, founders).mapToObj(node -> "127.0.0.1:" + nodes.port(node))
        .collect(Collectors.joining(","));
  }

  RespSocket connect(int node) {
    return RespSocket.connect(nodes.port(node));
  }

  String ask(int node, String... words) {
    return nodes.ask(node, words);
  }

  void startAll() {
    members.forEach(this::start);
    awaitHealth();
  }

  void start(int node) {
    var port = "" + nodes.port(node);
    if (node < founders) {
      nodes.start(launcher, name(node), "server", "--name", name(node), "--port", port, "--seeds", addresses(),
          "--expect", "" + founders);
    } else {
      nodes.start(launcher, name(node), "join", "127.0.0.1:" + port(), "--name", name(node), "--port", port);
    }
  }

  void kill(int node) {
    nodes.kill(name(node));
  }

  void awaitDown(int node) {
    members.stream().filter(other -> other != node).forEach(other -> nodes.awaitState(other, name(node), "down"));
  }

  /** Returns the number of the new node, once it is a member. */
  int join() {
    members.add(founders);
    start(founders);
    Eventually.that("the node has joined", LIMIT,
        () -> ask(0, "KV.TOPOLOGY").contains(", " + members.size() + " members"));
    return founders;
  }

  void awaitLeft(int node) {
    assertThat(nodes.assertEnds(name(node))).as(nodes.log(name(node))).isZero();
    members.remove(Integer.valueOf(node));
  }

  /** All members reach each other and have caught up, and no slot moves. */
  void awaitHealth() {
    for (int node : members) {
      Eventually.that(name(node) + " is healthy; see " + home(node), LIMIT, () -> {
        var info = ask(node, "INFO", "torc");
        return info.contains("catching_up:no")
            && info.lines().filter(line -> line.contains("state=up")).count() == members.size()
            && ask(node, "KV.TOPOLOGY").contains("all slots are where they belong")
            && ask(node, "KV.GET", "five:reached", "LEVEL", "ALL").startsWith("[value");
      });
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
