package dev.torc.verticles.client.server;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintAnswer.Owed;
import dev.torc.cluster.membership.gossip.KeySpread;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.path.order.BlockedClients;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.engine.EngineFigures;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.Warnings;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.client.meter.HotKeys.HotKey;
import dev.torc.verticles.client.meter.ProcessFigures;
import dev.torc.verticles.client.reply.ModuleReplies;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.EventCounts;
import dev.torc.verticles.time.SystemClock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * INFO: the figures of this node. Sections and names are those of Redis where clients read them. Torc adds its own
 * section.
 *
 * <p>
 * Many clients send INFO on each new connection, and their event loop waits for it. So a report serves one command, and
 * keeps the figures of the engine and of the cluster that several sections need.
 */
public final class InfoReport {
  /** A client gets these sections only if it asks for them or for all. */
  private static final List<String> ON_REQUEST = List.of("commandstats", "latencystats", "hotkeys");
  /** Figures of work that a node never does. Dashboards for Redis read them. */
  private static final Map<String, List<String>> ALWAYS_ZERO = Map.of(
      "memory", List.of("mem_not_counted_for_evict", "mem_clients_slaves", "mem_replication_backlog",
          "active_defrag_running", "lazyfree_pending_objects"),
      "persistence", List.of("rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled"),
      "stats", List.of("evicted_clients", "sync_full", "sync_partial_ok", "sync_partial_err", "total_forks",
          "latest_fork_usec", "migrate_cached_sockets", "slave_expires_tracked_keys"),
      "replication", List.of("repl_backlog_active", "repl_backlog_size", "repl_backlog_first_byte_offset",
          "repl_backlog_histlen"),
      "cpu", List.of("used_cpu_sys_children", "used_cpu_user_children"));

  private final NodeState node;
  private final Map<String, Consumer<StringBuilder>> sections = new LinkedHashMap<>();
  // Each is null before its first use.
  private EngineFigures engineFigures;
  private Map<Integer, Long> keysOfCluster;

  /** A report that names no keys. */
  public InfoReport(NodeState node) {
    this(node, key -> false);
  }

  InfoReport(NodeState node, Predicate<HotKey> isShown) {
    this.node = node;
    sections.put("server", this::server);
    sections.put("clients", this::clients);
    sections.put("memory", this::memory);
    sections.put("persistence", this::persistence);
    sections.put("stats", this::stats);
    sections.put("replication", this::replication);
    sections.put("cpu", this::cpu);
    sections.put("modules",
        text -> ModuleReplies.lines(node.view().redisVersion()).forEach(it -> line(text, "module", it)));
    sections.put("errorstats", this::errorStats);
    sections.put("cluster", this::cluster);
    sections.put("keyspace", this::keyspace);
    sections.put("consistency", this::consistency);
    sections.put("torc", this::torc);
    sections.put("commandstats", this::commandStats);
    sections.put("latencystats", this::latencyStats);
    sections.put("hotkeys", text -> hotKeys(text, isShown));
  }

  /**
   * @param wanted names in lower case. {@code all} and {@code everything} stand for all sections; empty and
   *   {@code default} for those that need no request
   * @param isStandalone whether the port of the client looks like a Redis server without a cluster
   */
  public RespValue reply(List<String> wanted, boolean isStandalone) {
    return new RespValue.Verbatim(text(wanted, isStandalone));
  }

  /** ioredis leaves a node whose role is not the one that it has asked a Sentinel for. Each node serves both roles. */
  RespValue withoutRole(boolean isStandalone) {
    return new RespValue.Verbatim(text(List.of(), isStandalone).replace("\r\nrole:master\r\n", "\r\n"));
  }

  private String text(List<String> wanted, boolean isStandalone) {
    boolean all = wanted.contains("all") || wanted.contains("everything");
    boolean usual = all || wanted.isEmpty() || wanted.contains("default");
    var text = new StringBuilder();
    sections.forEach((name, section) -> {
      if (wanted.contains(name) || (ON_REQUEST.contains(name) ? all : usual)) {
        text.append(text.isEmpty() ? "# " : "\r\n# ").append(name.substring(0, 1).toUpperCase(Locale.ROOT))
            .append(name.substring(1)).append("\r\n");
        identify(name, isStandalone, text);
        section.accept(text);
        ALWAYS_ZERO.getOrDefault(name, List.of()).forEach(figure -> line(text, figure, 0));
      }
    });
    return text.toString();
  }

  /** The lines by which clients decide whether they talk to a cluster. */
  private void identify(String section, boolean isStandalone, StringBuilder text) {
    if (section.equals("server")) {
      line(text, "redis_version", node.view().redisVersion().text());
      line(text, "redis_mode", isStandalone ? "standalone" : "cluster");
    } else if (section.equals("cluster")) {
      line(text, "cluster_enabled", isStandalone ? 0 : 1);
    }
  }

  private static String decimal(double number, int digits) {
    return String.format(Locale.ROOT, "%." + digits + "f", number);
  }

  private static void bytes(StringBuilder text, String name, long bytes) {
    line(text, name, bytes);
    line(text, name + "_human", MemoryUse.human(bytes));
  }

  /** A value may quote a path or an error. It cannot begin another line. */
  static void line(StringBuilder text, String name, Object value) {
    text.append(name).append(':');
    var shown = String.valueOf(value);
    for (int i = 0; i < shown.length(); i++) {
      char next = shown.charAt(i);
      int type = Character.getType(next);
      boolean isControl = type == Character.CONTROL || type == Character.LINE_SEPARATOR
          || type == Character.PARAGRAPH_SEPARATOR;
      text.append(isControl ? '?' : next);
    }
    text.append("\r\n");
  }

  private EngineFigures engineFigures() {
    engineFigures = engineFigures == null ? node.engine().figures() : engineFigures;
    return engineFigures;
  }

  private long uptimeSeconds() {
    return (SystemClock.wallMillis() - node.startedAtMillis()) / 1000;
  }

  private void server(StringBuilder text) {
    line(text, "torc_version", version());
    line(text, "os",
        System.getProperty("os.name") + " " + System.getProperty("os.version") + " " + System.getProperty("os.arch"));
    line(text, "arch_bits", 64);
    line(text, "process_id", ProcessHandle.current().pid());
    line(text, "run_id", node.runId());
    line(text, "tcp_port", node.config().client().port());
    line(text, "torc_cluster_port", node.config().clusterPort().number());
    line(text, "torc_sentinel_port", node.config().sentinel().plain().number());
    line(text, "torc_tls_port", node.config().tls().port());
    line(text, "torc_tls_engine", node.config().tls().certificates().map(it -> it.engine().toString()).orElse("none"));
    line(text, "server_time_usec", SystemClock.wallMillis() * 1000);
    line(text, "uptime_in_seconds", uptimeSeconds());
    line(text, "uptime_in_days", uptimeSeconds() / 86_400);
    line(text, "executable", System.getProperty("java.home") + "/bin/java");
    line(text, "config_file", "");
  }

  private void clients(StringBuilder text) {
    line(text, "connected_clients", node.clients().open());
    line(text, "cluster_connections", Math.max(0, node.view().alive().size() - 1));
    line(text, "torc_sessions", node.clients().sessions());
    line(text, "maxclients", node.clients().limit());
    line(text, "blocked_clients", node.clients().blocked().ask(BlockedClients::size));
    line(text, "tracking_clients", node.clients().trackers().figures().clients());
  }

  private void memory(StringBuilder text) {
    var use = MemoryUse.of(node, engineFigures());
    bytes(text, "used_memory", use.usedBytes());
    line(text, "used_memory_heap", use.heapBytes());
    bytes(text, "used_memory_rss", use.residentBytes());
    bytes(text, "used_memory_peak", use.peakBytes());
    line(text, "used_memory_peak_perc", decimal(100.0 * use.usedBytes() / use.peakBytes(), 2) + "%");
    bytes(text, "total_system_memory", ProcessFigures.systemBytes());
    line(text, "mem_clients_normal", use.clientBytes());
    bytes(text, "maxmemory", 0);
    line(text, "maxmemory_policy", "noeviction");
    node.memory().budgets().forEach((name, budget) -> held(text, name, budget));
    line(text, "torc_held_messages", node.clients().channels().waitingBytes());
    line(text, "mem_fragmentation_ratio", "1.00");
  }

  private static void held(StringBuilder text, String of, ByteBudget budget) {
    line(text, "torc_held_" + of, budget.heldBytes());
    line(text, "torc_waiting_" + of, budget.waiting());
  }

  /**
   * While the cluster forms, the node answers LOADING to every request about keys. While it counts its keys, it answers
   * LOADING only to requests that count or list keys.
   */
  private void persistence(StringBuilder text) {
    line(text, "loading", node.view().isFormed() ? 0 : 1);
    line(text, "async_loading", node.engine().liveKeys().isPresent() ? 0 : 1);
    line(text, "aof_enabled", 1);
    var status = node.engine().refusal().isEmpty() ? "ok" : "err";
    line(text, "aof_last_write_status", status);
    line(text, "aof_last_bgrewrite_status", status);
    line(text, "rdb_last_bgsave_status", status);
    line(text, "rdb_last_save_time", savedAtSeconds());
    line(text, "rdb_saves", node.meters().process().saves());
  }

  /** The Unix time of the last SAVE, or of the start. */
  long savedAtSeconds() {
    return Math.max(node.startedAtMillis(), node.meters().process().savedAtMillis()) / 1000;
  }

  private void stats(StringBuilder text) {
    counters().forEach((name, count) -> line(text, name, node.meters().sinceReset(name, count)));
    var rates = node.meters().traffic().rates();
    line(text, "instantaneous_ops_per_sec", Math.round(rates.commands()));
    line(text, "instantaneous_input_kbps", decimal(rates.readBytes() / 1024, 2));
    line(text, "instantaneous_output_kbps", decimal(rates.writtenBytes() / 1024, 2));
    var channels = node.clients().channels();
    line(text, "pubsub_channels", channels.count(PubSubCommand.Kind.CHANNEL));
    line(text, "pubsub_patterns", channels.count(PubSubCommand.Kind.PATTERN));
    line(text, "pubsubshard_channels", channels.count(PubSubCommand.Kind.SHARD));
    var tracking = node.clients().trackers().figures();
    line(text, "tracking_total_keys", tracking.keys());
    line(text, "tracking_total_items", tracking.items());
    line(text, "tracking_total_prefixes", tracking.prefixes());
    line(text, "torc_tracking_bytes", tracking.bytes());
    line(text, "torc_tracking_drops", tracking.drops());
  }

  /** All counters, since the start of the node. */
  private Map<String, Long> counters() {
    var meters = node.meters();
    var counters = new LinkedHashMap<String, Long>();
    counters.put("total_connections_received", node.clients().accepted());
    counters.put("total_commands_processed", meters.processed());
    counters.put("total_net_input_bytes", meters.traffic().readBytes());
    counters.put("total_net_output_bytes", meters.traffic().writtenBytes());
    counters.put("total_reads_processed", meters.traffic().reads());
    counters.put("total_writes_processed", meters.traffic().writes());
    counters.put("rejected_connections", node.clients().rejected());
    counters.put("total_error_replies", meters.errors());
    var denials = node.clients().denials();
    counters.put("acl_access_denied_auth", denials.count(AclLog.Reason.AUTH));
    counters.put("acl_access_denied_cmd", denials.count(AclLog.Reason.COMMAND));
    counters.put("acl_access_denied_key", denials.count(AclLog.Reason.KEY));
    counters.put("acl_access_denied_channel", denials.count(AclLog.Reason.CHANNEL));
    counters.put("expired_keys", engineFigures().expiredValues());
    counters.put("evicted_keys", 0L);
    counters.put("keyspace_hits", meters.hits());
    counters.put("keyspace_misses", meters.misses());
    return counters;
  }

  /** CONFIG RESETSTAT. */
  void reset() {
    node.meters().reset(counters());
  }

  private void commandStats(StringBuilder text) {
    node.meters().figures().forEach((name, figures) -> line(text, "cmdstat_" + name, String.format(Locale.ROOT,
        "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d", figures.calls(), figures.micros(),
        figures.calls() == 0 ? 0.0 : (double) figures.micros() / figures.calls(), figures.rejected(),
        figures.failed())));
  }

  private void errorStats(StringBuilder text) {
    node.meters().errorsByCode().forEach((code, count) -> line(text, "errorstat_" + code, "count=" + count));
  }

  private void latencyStats(StringBuilder text) {
    node.meters().durations().forEach((name, it) -> line(text, "latency_percentiles_usec_" + name,
        "p50=" + decimal((double) it.percentileMicros(50), 3) + ",p99=" + decimal((double) it.percentileMicros(99), 3)
            + ",p99.9=" + decimal((double) it.percentileMicros(99.9), 3)));
  }

  /** The name comes last, because it may contain commas. */
  private void hotKeys(StringBuilder text, Predicate<HotKey> isShown) {
    int number = 0;
    for (var key : node.meters().hotKeys().hottest(SystemClock.steadyWallMillis()).stream().filter(isShown).toList()) {
      line(text, "hotkey" + number++, String.format(Locale.ROOT, "requests_per_second=%.0f,share=%.1f,db=%d,key=%s%s",
          key.requestsPerSecond(), key.share() * 100, key.database(), QuotedWord.of(key.name()),
          key.isCut() ? "..." : ""));
    }
  }

  private void replication(StringBuilder text) {
    line(text, "role", "master");
    line(text, "connected_slaves", 0);
    line(text, "master_replid", node.runId());
    line(text, "master_repl_offset", 0);
  }

  private void cpu(StringBuilder text) {
    var cpu = ProcessFigures.cpu();
    line(text, "used_cpu_sys", decimal(cpu.systemSeconds(), 6));
    line(text, "used_cpu_user", decimal(cpu.userSeconds(), 6));
    line(text, "used_cpu_sys_and_user", decimal(cpu.systemSeconds() + cpu.userSeconds(), 3));
  }

  private void cluster(StringBuilder text) {
    line(text, "torc_divergent_keys", node.rounds().divergent());
    line(text, "torc_antientropy_repaired", node.rounds().repaired());
    line(text, "torc_antientropy_oldest_round_seconds", node.rounds().oldestSeconds());
    line(text, "torc_trees", node.engine().trees().isComplete() ? "complete" : "building");
    // Exporters read the fields of the section keyspace by their positions.
    keysOfCluster().forEach((database, keys) -> line(text, "torc_cluster_keys_" + database, keys));
  }

  /**
   * Lists each database that has keys at any node. The counts of Redis are those of the slots that are announced at
   * this node. So a monitor that adds up all nodes counts each key once.
   */
  private void keyspace(StringBuilder text) {
    var view = node.view();
    var slots = view.slots().ranges(view.self().id());
    keysOfCluster().keySet().forEach(database -> {
      var expiries = node.engine().expiries(database, slots);
      line(text, "db" + database, "keys=" + node.engine().liveKeys(database, slots).orElse(0) + ",expires="
          + expiries.keys() + ",avg_ttl=" + expiries.averageTtlMillis(node.wallMillis()));
    });
  }

  private Map<Integer, Long> keysOfCluster() {
    if (keysOfCluster == null) {
      var view = node.view();
      var peers = view.members().stream().filter(it -> view.isAlive(it.id()) && !it.id().equals(view.self().id()));
      keysOfCluster = node.databaseSizes().plus(peers.toList()).keys();
    }
    return keysOfCluster;
  }

  /** Counts of events beside plain reads and writes, such as reads that found siblings. */
  private void consistency(StringBuilder text) {
    for (var event : Effect.Event.values()) {
      line(text, EventCounts.name(event), node.events().of(event));
    }
  }

  private void torc(StringBuilder text) {
    var view = node.view();
    var config = node.config();
    line(text, "torc_ready", view.isFormed() ? 1 : 0);
    line(text, "node_id", view.self().id());
    line(text, "node_name", config.name());
    line(text, "cluster_name", config.cluster().name());
    line(text, "ring_digest", Long.toHexString(view.ring().digest()));
    line(text, "cluster_digest", Long.toHexString(view.ring().cluster()));
    line(text, "ring_nodes", view.ring().members().size());
    line(text, "topology_epoch", view.epoch());
    line(text, "topology_slots_left", view.balance().slotsLeft());
    line(text, "nodes_wanted", view.wantedNodes());
    numbered(text, "advice", view.advice().stream().map(advice -> advice.text()).toList());
    warnings(text);
    tolerance(text);
    line(text, "fitness", view.fitness(view.self()).complaint().orElse("is fit").substring("is ".length()));
    line(text, "cluster_key", keyState(view));
    line(text, "replicas", view.isFormed() ? view.ring().replicas() : config.cluster().replicas());
    line(text, "read_level", DefaultLevels.word(config.cluster().levels().namedRead()));
    line(text, "write_level", DefaultLevels.word(config.cluster().levels().namedWrite()));
    line(text, "fsync", config.engine().fsync().name().toLowerCase(Locale.ROOT));
    line(text, "sync_us", node.engine().syncs().recentMicros());
    line(text, "disk", node.engine().refusal().orElse("ok"));
    line(text, "catching_up", catchingUp());
    line(text, "slots_unproven", node.upkeep().proof().unproven().size());
    line(text, "salvage", salvage());
    line(text, "backup_age_s", node.backups().ageSeconds().orElse(-1));
    line(text, "changes_lag_s", node.backups().changes().lagSeconds().orElse(-1));
    line(text, "changes_backlog_bytes", node.engine().changes().backlogBytes());
    line(text, "http_port", config.httpPort());
    line(text, "sentinels", sentinels(view, Member.SentinelPorts::plain));
    line(text, "sentinels_tls", sentinels(view, Member.SentinelPorts::tls));
    line(text, "hints_pending", node.hints().tally().owners().stream().mapToLong(Owed::hints).sum());
    line(text, "hints_bytes", node.hints().tally().bytes());
    line(text, "antientropy_interval_s", config.antiEntropy().intervalMillis() / 1000);
    nodes(text, view);
  }

  private void tolerance(StringBuilder text) {
    var tolerance = node.tolerance();
    line(text, "can_lose_zones_plain", String.join(",", tolerance.zones().plain()));
    line(text, "can_lose_zones_ordered", String.join(",", tolerance.zones().ordered()));
    line(text, "can_lose_data_centers_plain", String.join(",", tolerance.dataCenters().plain()));
    line(text, "can_lose_data_centers_ordered", String.join(",", tolerance.dataCenters().ordered()));
    numbered(text, "tolerance", tolerance.lines());
  }

  private void nodes(StringBuilder text, ClusterView view) {
    var partners = partners(view);
    numbered(text, "node", view.ringMembers().stream().map(member -> describe(member, partners, view)).toList());
  }

  private static String sentinels(ClusterView view, ToIntFunction<Member.SentinelPorts> port) {
    return view.ringMembers().stream().map(it -> it.host() + ":" + port.applyAsInt(it.ports().sentinel()))
        .filter(address -> !address.endsWith(":0")).collect(Collectors.joining(","));
  }

  private void warnings(StringBuilder text) {
    numbered(text, "warning", Warnings.of(node).stream().map(Warnings.Warning::text).toList());
  }

  private static void numbered(StringBuilder text, String name, List<String> values) {
    for (int i = 0; i < values.size(); i++) {
      line(text, name + i, values.get(i));
    }
  }

  /** Ready: all members have the key, so a password closes the cluster at once. */
  private String keyState(ClusterView view) {
    var key = node.shared().key();
    if (key.isDemanded()) {
      return "demanded";
    }
    return key.made().isPresent() && KeySpread.of(view.self(), view.members()).lacking().isEmpty() ? "ready" : "none";
  }

  private String catchingUp() {
    var state = node.upkeep().catchUp();
    return state.pending() == 0
        ? "no"
        : state.pending() + " of " + state.slots() + " slots left after "
            + Math.max(0, node.wallMillis() - state.sinceMillis()) / 1000 + " s, " + state.records()
            + " records so far"
            + (state.isWaiting() ? ", waiting: " + whyWaiting() : "");
  }

  private String whyWaiting() {
    return node.upkeep().proof().hasUnproven()
        ? "too few replicas have kept their data"
        : "too few of the other replicas can be reached";
  }

  private String salvage() {
    var figures = engineFigures();
    return figures.slotsToSalvage() == 0
        ? "no"
        : figures.slotsToSalvage() + " slots to look for in the damaged database, " + figures.salvagedRecords()
            + " records so far";
  }

  private String describe(Member member, Set<NodeId> partners, ClusterView view) {
    boolean alive = view.isAlive(member.id());
    boolean self = member.id().equals(view.self().id());
    long keys = self ? node.engine().liveKeys().orElse(0) : member.load().keys();
    long disk = self ? engineFigures().diskBytes() : member.load().diskBytes();
    long uptime = (SystemClock.wallMillis() - member.load().startedAtMillis()) / 1000;
    String state = state(member, view);
    return "name=" + member.name() + ",id=" + member.id() + ",address=" + member.host() + ":" + member.clientPort()
        + ",cluster_port=" + member.ports().cluster() + ",tls_port=" + member.ports().tls() + ",state=" + state
        + ",zone="
        + member.zone() + ",data_center=" + member.dataCenter() + roundTrip(member.id()) + ",share="
        + String.format(Locale.ROOT, "%.1f", view.isFormed() ? 100 * view.ring().share(member.id()) : 0) + ",keys="
        + keys
        + ",hints=" + node.hints().of(member.id()) + compared(member.id(), partners) + ",disk_bytes=" + disk
        + ",uptime_s="
        + (alive ? Math.max(0, uptime) : 0) + health(member, view)
        + (member.access().certificateEndSeconds() == 0
            ? ""
            : ",certificate_end=" + member.access().certificateEndSeconds());
  }

  private String roundTrip(NodeId peer) {
    return node.shared().links().roundTripsMicros().stream().filter(it -> it.getKey().equals(peer)).findFirst()
        .map(it -> ",round_trip_us=" + it.getValue()).orElse("");
  }

  /**
   * The time since this node last compared its records with the peer's, and the number of keys that differed. If they
   * have not compared, whether they ever will.
   */
  private String compared(NodeId peer, Set<NodeId> partners) {
    return node.rounds().last(peer)
        .map(round -> ",compared_s=" + node.rounds().secondsSince(peer) + ",divergent=" + round.divergent())
        .orElseGet(() -> partners.contains(peer) ? "" : ",apart=1");
  }

  /** The nodes that hold some slot together with this node. */
  private Set<NodeId> partners(ClusterView view) {
    var partners = new TreeSet<NodeId>();
    node.engine().trees().inUse()
        .forEach(replicas -> partners.addAll(view.ring().partners(view.self().id(), replicas)));
    return partners;
  }

  private static String state(Member member, ClusterView view) {
    return switch (view.standing(member.id())) {
      case UP -> view.isFormed() ? "up" : "founding";
      case SUSPECT -> "suspect";
      case DOWN -> "down";
    };
  }

  /** The phi of a peer, and the names of the nodes that suspect it, with bars between. */
  private static String health(Member member, ClusterView view) {
    return view.health().of(member.id()).map(health -> String.format(Locale.ROOT, ",phi=%.1f,suspected_by=%s",
        health.phi(), health.suspectedBy().stream().map(view::name).collect(Collectors.joining("|")))).orElse("");
  }

  static String version() {
    var version = InfoReport.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }
}
