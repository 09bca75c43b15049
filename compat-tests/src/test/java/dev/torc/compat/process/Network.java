package dev.torc.compat.process;

import dev.torc.cluster.environment.Requirement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;

/**
 * Hosts as network namespaces on one bridge, on which this process has an address too. The network can be partitioned:
 * packets between the sides are lost without an error, as in a network failure. Names contain the id of this process,
 * so that leftovers of ended processes can be found.
 */
public final class Network implements AutoCloseable {
  /** The percentage of packets from one host to another that is lost. */
  public record Loss(int from, int to, int percent) {
    /** All packets are lost in one direction. */
    public static List<Loss> onWay(List<Integer> from, List<Integer> to) {
      return from.stream().flatMap(sender -> to.stream().filter(receiver -> !receiver.equals(sender))
          .map(receiver -> new Loss(sender, receiver, 100))).toList();
    }

    /** All packets are lost in both directions. */
    public static List<Loss> between(List<Integer> one, List<Integer> other) {
      return Stream.concat(onWay(one, other).stream(), onWay(other, one).stream()).toList();
    }
  }

  private static final Pattern LEFT = Pattern.compile("\\btorc(\\d+)[hbtvpq]\\d*\\b");
  private static final Pattern ADDRESS = Pattern.compile("\\d+(?:\\.\\d+){3}:\\d+");

  private final String name = "torc" + ProcessHandle.current().pid();
  private final String bridge = name + "b";
  private final String table = name + "t";
  private final String subnet;
  private final int hosts;
  private final Map<Integer, Integer> distancesMillis = new TreeMap<>();
  private final Map<Integer, Process> lines = new TreeMap<>();

  private Network(String subnet, int hosts) {
    this.subnet = subnet;
    this.hosts = hosts;
  }

  /** A process can have one network at a time. */
  public static Network of(int hosts) {
    assumePossible();
    removeLeftovers();
    var random = ThreadLocalRandom.current();
    var network = new Network("10." + random.nextInt(64, 128) + "." + random.nextInt(256), hosts);
    try {
      network.build();
    } catch (RuntimeException | Error failed) {
      network.close();
      throw failed;
    }
    return network;
  }

  /** The test needs the right to create network namespaces: {@link Requirement}. */
  public static void assumePossible() {
    Program.assumeInstalled("ip", "iproute2");
    Program.assumeInstalled("nft", "nftables");
    String probe = "torc" + ProcessHandle.current().pid() + "h99";
    boolean possible = Program.run("ip", "netns", "add", probe).exit() == 0
        && Program.run("ip", "netns", "del", probe).exit() == 0;
    Requirement.check(possible, "network namespaces cannot be made here; run the test as root");
  }

  /** Removes what a killed run has left. It finds that by name, and only if the process has ended. */
  public static void removeLeftovers() {
    left().forEach(Network::remove);
  }

  private static Stream<MatchResult> parts() {
    return LEFT.matcher(Stream.of(List.of("ip", "netns", "list"), List.of("ip", "-o", "link", "show"),
        List.of("nft", "list", "tables", "bridge")).filter(line -> Program.isInstalled(line.getFirst()))
        .map(line -> Program.run(line, Map.of(), new byte[0]).out()).collect(Collectors.joining())).results();
  }

  /** The remains of networks whose process has ended. */
  public static List<String> left() {
    return parts().filter(part -> ProcessHandle.of(Long.parseLong(part.group(1))).isEmpty()).map(MatchResult::group)
        .distinct().toList();
  }

  private static void remove(String left) {
    if (left.contains("h")) {
      Program.run("ip", "netns", "pids", left).out().lines().map(Long::parseLong)
          .forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
      Program.run("ip", "netns", "del", left);
    } else if (!left.endsWith("t")) {
      Program.run("ip", "link", "del", left);
    } else {
      Program.run("nft", "delete", "table", "bridge", left);
    }
  }

  private void build() {
    must("ip", "link", "add", bridge, "type", "bridge");
    must("ip", "addr", "add", subnet + ".254/24", "dev", bridge);
    must("ip", "link", "set", bridge, "up");
    for (int host = 0; host < hosts; host++) {
      String space = space(host);
      String cable = cable(host);
      must("ip", "netns", "add", space);
      must("ip", "link", "add", cable, "type", "veth", "peer", "name", "eth0", "netns", space);
      must("ip", "link", "set", cable, "master", bridge, "up");
      must("ip", "-n", space, "addr", "add", address(host) + "/24", "dev", "eth0");
      must("ip", "-n", space, "link", "set", "eth0", "up");
      must("ip", "-n", space, "link", "set", "lo", "up");
    }
  }

  private static void must(String... line) {
    Program ended = Program.run(line);
    Assertions.assertThat(ended.exit()).as(String.join(" ", line) + ": " + ended.text()).isZero();
  }

  private String space(int host) {
    return name + "h" + (host + 1);
  }

  private String cable(int host) {
    return name + "v" + (host + 1);
  }

  /** The address of host 0, 1, … */
  public String address(int host) {
    return subnet + "." + (host + 1);
  }

  /** The address of this process. A connection from it to itself does not come from the loopback interface. */
  public String ownAddress() {
    return subnet + ".254";
  }

  /** The beginning of a command line that runs on a host. The process keeps its id. */
  public List<String> on(int host) {
    return List.of("ip", "netns", "exec", space(host));
  }

  /** Starts this build on a host. */
  public SingleNodes.Launcher launcher(int host) {
    return (output, words) -> Torc.start(on(host), Map.of(), output, words);
  }

  public SingleNodes.Launcher launcher(int host, FormerRelease release) {
    return (output, words) -> release.start(on(host), List.of(), output, words);
  }

  /** Isolates one host from the others in both directions. This process still reaches all of them. */
  public void isolate(int host) {
    var others = IntStream.range(0, hosts).filter(other -> other != host).boxed().toList();
    apply(Loss.between(List.of(host), others));
  }

  /** From now on, exactly these packets between hosts are lost. The change takes effect at once and as a whole. */
  public void apply(List<Loss> losses) {
    drop(losses.stream().map(loss -> "ip saddr " + address(loss.from()) + " ip daddr " + address(loss.to())
        + (loss.percent() < 100 ? " numgen random mod 100 < " + loss.percent() : "")).toList());
  }

  /** The open connections to a port, at either end. Each is named by the address and the port that have opened it. */
  public List<String> connectionsTo(int port) {
    return IntStream.range(0, hosts).boxed()
        .flatMap(host -> ADDRESS.matcher(Program.run("ip", "netns", "exec", space(host), "ss", "-Htn", "state",
            "established", "( sport = :" + port + " or dport = :" + port + " )").out().replace("]", "")).results())
        .map(MatchResult::group).filter(end -> !end.endsWith(":" + port)).distinct().toList();
  }

  /** A firewall forgets these connections: their packets are lost, and all others pass. */
  public void forget(List<String> connections) {
    drop(connections.stream().map(end -> end.split(":")).flatMap(end -> Stream
        .of("ip saddr " + end[0] + " tcp sport " + end[1], "ip daddr " + end[0] + " tcp dport " + end[1])).toList());
  }

  private void drop(List<String> packets) {
    var rules = new StringBuilder("table bridge " + table + "\ndelete table bridge " + table + "\n");
    if (!packets.isEmpty()) {
      rules.append("table bridge ").append(table)
          .append(" {\nchain parting {\ntype filter hook forward priority 0; policy accept;\n");
      packets.forEach(match -> rules.append(match).append(" drop\n"));
      rules.append("}\n}\n");
    }
    Program ended = Program.run(List.of("nft", "-f", "-"), Map.of(), rules.toString().getBytes());
    Assertions.assertThat(ended.exit()).as(ended.text()).isZero();
  }

  public void heal() {
    apply(List.of());
  }

  /** From now on, all packets of a host take so long in each direction. This includes the packets of this process. */
  public void place(int host, int delayMillis) {
    distancesMillis.put(host, delayMillis);
    restoreLine(host);
  }

  /** Takes the delay of {@link #place} away. */
  public void bringNear(int host) {
    distancesMillis.remove(host);
    restoreLine(host);
  }

  /** Makes the packets of a host late and out of order instead, and duplicates some, until it is closed. */
  public AutoCloseable lengthen(int host, int delayMillis, int jitterMillis, int duplicatedPercent, int seed) {
    removeLine(host);
    addLine(host, delayMillis, jitterMillis, duplicatedPercent, seed);
    return () -> restoreLine(host);
  }

  private void restoreLine(int host) {
    removeLine(host);
    if (distancesMillis.containsKey(host)) {
      addLine(host, distancesMillis.get(host), 0, 0, 0);
    }
  }

  private void addLine(int host, int delayMillis, int jitterMillis, int duplicatedPercent, int seed) {
    String near = name + "p" + (host + 1);
    String far = name + "q" + (host + 1);
    must("ip", "link", "add", near, "type", "veth", "peer", "name", far);
    // This machine only passes the frames on. Otherwise it would answer ARP requests for its own address.
    must("ip", "link", "set", near, "arp", "off", "up");
    must("ip", "link", "set", cable(host), "nomaster", "arp", "off");
    var line = NativeCode.start(NativeCode.program("line"), cable(host), near, Integer.toString(delayMillis),
        Integer.toString(jitterMillis), Integer.toString(duplicatedPercent), Integer.toString(seed));
    must("ip", "link", "set", far, "master", bridge, "up");
    lines.put(host, line);
  }

  private void removeLine(int host) {
    if (lines.remove(host) instanceof Process line) {
      line.destroyForcibly().onExit().join();
      must("ip", "link", "del", name + "p" + (host + 1));
      must("ip", "link", "set", cable(host), "master", bridge, "arp", "on");
    }
  }

  /** The nodes on these hosts must have ended. */
  @Override
  public void close() {
    lines.values().forEach(line -> line.destroyForcibly().onExit().join());
    Program.run("nft", "delete", "table", "bridge", table);
    for (int host = 0; host < hosts; host++) {
      Program.run("ip", "link", "del", cable(host));
      Program.run("ip", "link", "del", name + "p" + (host + 1));
      Program.run("ip", "netns", "del", space(host));
    }
    Program.run("ip", "link", "del", bridge);
  }
}
