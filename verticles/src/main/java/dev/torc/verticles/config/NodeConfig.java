package dev.torc.verticles.config;

import dev.torc.cluster.membership.gossip.Address;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.ConfigSources;
import dev.torc.verticles.config.file.Settings;
import dev.torc.verticles.config.memory.MemorySettings;
import dev.torc.verticles.config.memory.MemorySum;
import dev.torc.verticles.security.Credential;
import dev.torc.verticles.security.OwnMachine;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of one node. Each field is checked here, with a {@link ConfigException} that names its key.
 *
 * @param name of the node
 * @param bind the address on which the node listens
 * @param announceHost the address that others use; if empty, the bind address, or for 0.0.0.0 the local address of each
 *   connection
 * @param data the data directory
 * @param zone such as a rack
 * @param dataCenter the data centre
 * @param weight the share of the ring, in units of 160 vnodes
 * @param httpPort for metrics and health
 * @param clusterPort the port that is announced to cluster clients
 * @param access the users and passwords
 * @param tls encryption
 * @param memory the figure from which the automatic sizes follow
 * @param maxClockSkewMillis times of peers that are further ahead are not accepted
 */
public record NodeConfig(String name, String bind, Optional<String> announceHost, Path data, String zone,
    String dataCenter, int weight, int httpPort, ClusterPort clusterPort, long maxClockSkewMillis,
    ClientSettings client,
    PeerSettings peer,
    ClusterSettings cluster, RequestSettings request, HintSettings hint, SiblingSettings siblings,
    SessionSettings session,
    GossipSettings gossip, TopologySettings topology, AntiEntropySettings antiEntropy, ReapingSettings reaping,
    EngineSettings engine, LoopSettings loops,
    LogSettings log, AccessSettings access, TlsSettings tls, SentinelSettings sentinel, BackupSettings backup,
    MemorySettings memory) {

  private static final long MOST_JOURNAL_BYTES = 32 << 20;
  /** What the executor of an event loop caches of keys at other nodes. */
  private static final long COPIES_BYTES = 8 << 20;

  public NodeConfig {
    Allowed.word("torc.name", name);
    Allowed.host("torc.bind", bind);
    announceHost.ifPresent(host -> Allowed.host("torc.announce.host", host));
    Allowed.word("torc.zone", zone);
    Allowed.word("torc.data-center", dataCenter);
    Allowed.count("torc.weight", weight, 1, 16);
    Allowed.port("torc.http.port", httpPort);
    Allowed.millis("torc.clock.max-skew", maxClockSkewMillis, 10, 3_600_000);
    Allowed.bytes("torc.peer.frame-limit", peer.frameLimitBytes(), client.maxBulkBytes() + (64L << 10), 1L << 30);
    if (peer.port() == client.port()) {
      throw new ConfigException("torc.peer.port", peer.port(), "another port than torc.client.port");
    }
    boolean alone = cluster.seeds().isEmpty() && cluster.expect() == 1;
    if (!alone && Address.isWildcard(announceHost.orElse(bind))) {
      throw new ConfigException("torc.announce.host", announceHost.orElse("empty"), "with torc.bind = " + bind
          + " and other nodes, the address by which they reach this one");
    }
    if (httpPort == client.port() || httpPort == peer.port()) {
      throw new ConfigException("torc.http.port", httpPort, "another port than torc.client.port and torc.peer.port");
    }
  }

  public OwnMachine machine() {
    return new OwnMachine(bind);
  }

  /** What the limits of this configuration add up to. */
  public MemorySum memorySum(long directBytes) {
    var heap = memory.heap();
    long caches = engine.hotRecordsBytes() + Math.min(engine.hotRecordsBytes() / 2, MOST_JOURNAL_BYTES)
        + heap.compiledScriptsBytes() + loops.eventLoops() * COPIES_BYTES;
    // Commands that are read ahead have an eighth of the limit of commands. Connections may keep three quarters of it.
    // Elements have the limit of replies once more.
    long clients = client.inputLimitBytes() * 15 / 8 + 2 * client.replyLimitBytes()
        + heap.scriptThreads() * heap.scriptBytes();
    long queues = peer.queueLimitBytes() + peer.inputLimitBytes() + engine.shards() * engine.queueLimitBytes();
    return new MemorySum(memory.plan().bytes(), heap.bytes(), directBytes,
        engine.blockCacheBytes() + 2 * engine.memtableBytes(), caches + clients + queues);
  }

  /** The same node with the ports that are free. */
  public NodeConfig with(ClusterPort port, SentinelSettings free) {
    return new NodeConfig(name, bind, announceHost, data, zone, dataCenter, weight, httpPort, port, maxClockSkewMillis,
        client, peer, cluster, request, hint, siblings, session, gossip, topology, antiEntropy, reaping, engine, loops,
        log, access, tls, free, backup, memory);
  }

  /** The same node with a login that it tries first when it asks for the cluster key. */
  public NodeConfig with(Credential login) {
    return new NodeConfig(name, bind, announceHost, data, zone, dataCenter, weight, httpPort, clusterPort,
        maxClockSkewMillis, client, peer, cluster, request, hint, siblings, session, gossip, topology, antiEntropy,
        reaping, engine, loops, log, access.with(login), tls, sentinel, backup, memory);
  }

  /** The configuration that results from the sources. */
  public static NodeConfig from(ConfigSources sources) {
    return from(sources, Hardware.here());
  }

  /** The defaults with some keys replaced, such as {@code torc.client.port} by {@code 7002}. */
  public static NodeConfig of(Map<String, String> flags) {
    return from(new ConfigSources(flags, Map.of(), Optional.empty()));
  }

  static NodeConfig from(ConfigSources sources, Hardware machine) {
    Settings settings = sources.settings();
    try {
      return read(settings, machine);
    } catch (ConfigException wrong) {
      throw settings.located(wrong);
    }
  }

  private static NodeConfig read(Settings settings, Hardware machine) {
    var memory = machine.memory(settings);
    var client = ClientSettings.from(settings, memory.heap());
    var request = RequestSettings.from(settings);
    long maxSkew = settings.millis("torc.clock.max-skew");
    var peer = PeerSettings.from(settings, client.port(), memory.heap());
    int httpPort = settings.autoOrPort("torc.http.port", client.port(), 1_000);
    var ports = List.of(client.port(), peer.port(), httpPort);
    var clusterPort = ClusterPort.from(settings, ClusterPort.PLAIN, ports);
    var tls = TlsSettings.from(settings, ports, clusterPort);
    return new NodeConfig(settings.text("torc.name"), settings.text("torc.bind"),
        Optional.of(settings.text("torc.announce.host")).filter(host -> !host.isEmpty()), directory(settings),
        settings.text("torc.zone"), settings.text("torc.data-center"), settings.count("torc.weight"),
        httpPort, clusterPort, maxSkew, client, peer.with(tls.peers()),
        ClusterSettings.from(settings),
        request, HintSettings.from(settings),
        SiblingSettings.from(settings, client.maxBulkBytes()),
        SessionSettings.from(settings),
        GossipSettings.from(settings), TopologySettings.from(settings), AntiEntropySettings.from(settings),
        ReapingSettings.from(settings, request.maxTimeoutMillis(), maxSkew), EngineSettings.from(settings, memory),
        LoopSettings.from(settings, memory.heap()),
        LogSettings.from(settings), AccessSettings.from(settings), tls,
        SentinelSettings.from(settings, List.of(client.port(), peer.port(), httpPort, clusterPort.number()), tls),
        BackupSettings.from(settings), memory);
  }

  private static Path directory(Settings settings) {
    String text = settings.text("torc.data");
    if (text.startsWith("~") || text.contains("${")) {
      settings.warnings().accept("torc.data = " + text + " is taken literally; write the whole path, or ${HOME}\"/...\""
          + " with ${HOME} outside of the quotation marks");
    }
    try {
      if (!text.isBlank()) {
        return Path.of(text);
      }
    } catch (InvalidPathException invalid) {
      if (!text.chars().allMatch(character -> character > 0 && character < 128)) {
        throw new ConfigException("torc.data", Allowed.quoted(text),
            "a path in " + System.getProperty("sun.jnu.encoding")
                + ", the encoding of this process; with LC_ALL=C.UTF-8 any letters");
      }
    }
    throw new ConfigException("torc.data", Allowed.quoted(text), "the path of a directory");
  }

  /** For the waits, the run and the commit of a long request. */
  public long longRequestMillis() {
    return Math.min(3 * request.scriptMillis(), maxRequestMillis());
  }

  /** The dots of a request must still be younger than the grace period at its commit. */
  public long maxRequestMillis() {
    return reaping.graceMillis() / 2;
  }

  /** Whether the node begins from a backup if it and all other founders are empty. */
  public boolean restores() {
    return !backup.restore().isEmpty() && !topology.join();
  }
}
