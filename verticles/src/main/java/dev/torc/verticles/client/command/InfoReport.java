package dev.torc.verticles.client.command;

import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.membership.KeySpread;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.HintAnswer.Owed;
import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.session.AclLog;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.EventCounts;
import dev.torc.verticles.time.SystemClock;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * INFO: the figures of this node. Sections and names are those of Redis where clients read them. Torc adds its own
 * section.
 */
public final class InfoReport {
  /** A client gets these sections only if it asks for them or for all. */
  private static final List<String> ON_REQUEST = List.of("commandstats", "hotkeys");

  private final NodeState node;
  private final Map<String, Consumer<StringBuilder>> sections = new LinkedHashMap<>();

  public InfoReport(NodeState node) {
    this.node = node;
    sections.put("server", this::server);
    sections.put("clients", this::clients);
    sections.put("memory", this::memory);
    sections.put("persistence", this::persistence);
    sections.put("stats", this::stats);
    sections.put("replication", this::replication);
    sections.put("cpu", this::cpu);
    sections.put("cluster", this::cluster);
    sections.put("keyspace", this::keyspace);
    sections.put("consistency", this::consistency);
    sections.put("torc", this::torc);
    sections.put("commandstats", this::commandStats);
    sections.put("hotkeys", this::hotKeys);
  }

  /**
   * @param wanted names in lower case. {@code all} and {@code everything} stand for all sections; empty and
   *   {@code default} for those that need no request
   */
  public RespValue reply(List<String> wanted) {
    boolean all = wanted.contains("all") || wanted.contains("everything");
    boolean usual = all || wanted.isEmpty() || wanted.contains("default");
    var text = new StringBuilder();
    sections.forEach((name, section) -> {
      if (wanted.contains(name) || (ON_REQUEST.contains(name) ? all : usual)) {
        text.append(text.isEmpty() ? "# " : "\r\n# ").append(name.substring(0, 1).toUpperCase(Locale.ROOT))
            .append(name.substring(1)).append("\r\n");
        section.accept(text);
      }
    });
    return new RespValue.Verbatim(text.toString());
  }

  private static void line(StringBuilder text, String name, Object value) {
    text.append(name).append(':').append(value).append("\r\n");
  }

  private long uptimeSeconds() {
    return (SystemClock.wallMillis() - node.startedAtMillis()) / 1000;
  }

  private void server(StringBuilder text) {
    line(text, "redis_version", RedisVersion.TEXT);
    line(text, "torc_version", version());
    line(text, "redis_mode", "cluster");
    line(text, "os",
        System.getProperty("os.name") + " " + System.getProperty("os.version") + " " + System.getProperty("os.arch"));
    line(text, "arch_bits", 64);
    line(text, "process_id", ProcessHandle.current().pid());
    line(text, "run_id", node.runId());
    line(text, "tcp_port", node.config().client().port());
    line(text, "torc_cluster_port", node.config().clusterPort().number());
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
    line(text, "blocked_clients", node.clients().blocked().size());
    line(text, "tracking_clients", node.clients().trackers().figures().clients());
  }

  private void memory(StringBuilder text) {
    var runtime = Runtime.getRuntime();
    var figures = node.engine().figures();
    long used = runtime.totalMemory() - runtime.freeMemory();
    line(text, "used_memory", used + figures.memtableBytes() + figures.blockCacheBytes());
    line(text, "used_memory_heap", used);
    line(text, "maxmemory", 0);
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
    line(text, "aof_last_write_status", node.engine().refusal().isEmpty() ? "ok" : "err");
    line(text, "rdb_bgsave_in_progress", 0);
    line(text, "rdb_last_save_time", node.startedAtMillis() / 1000);
  }

  private void stats(StringBuilder text) {
    counters().forEach((name, count) -> line(text, name, node.meters().sinceReset(name, count)));
    line(text, "pubsub_channels", 0);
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
    counters.put("rejected_connections", node.clients().rejected());
    counters.put("total_error_replies", meters.errors());
    var denials = node.clients().denials();
    counters.put("acl_access_denied_auth", denials.count(AclLog.Reason.AUTH));
    counters.put("acl_access_denied_cmd", denials.count(AclLog.Reason.COMMAND));
    counters.put("acl_access_denied_key", denials.count(AclLog.Reason.KEY));
    counters.put("acl_access_denied_channel", denials.count(AclLog.Reason.CHANNEL));
    counters.put("expired_keys", node.engine().figures().expiredValues());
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

  /** The name comes last, because it may contain commas. */
  private void hotKeys(StringBuilder text) {
    int number = 0;
    for (var key : node.meters().hotKeys().hottest(SystemClock.wallMillis())) {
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
    if (ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system) {
      line(text, "used_cpu_sys_and_user", String.format(Locale.ROOT, "%.3f", system.getProcessCpuTime() / 1e9));
    }
  }

  private void cluster(StringBuilder text) {
    line(text, "cluster_enabled", 1);
    line(text, "torc_divergent_keys", node.rounds().divergent());
    line(text, "torc_antientropy_repaired", node.rounds().repaired());
    line(text, "torc_antientropy_oldest_round_seconds", node.rounds().oldestSeconds());
    line(text, "torc_trees", node.engine().trees().isComplete() ? "complete" : "building");
  }

  /** The slots that are announced at this node. So a monitor that adds up all nodes counts each key once. */
  private void keyspace(StringBuilder text) {
    var view = node.view();
    var slots = view.slots().ranges(view.self().id());
    for (int database = 0; database < Key.DATABASES; database++) {
      long keys = node.engine().liveKeys(database, slots).orElse(0);
      if (keys > 0) {
        var expiries = node.engine().expiries(database, slots);
        line(text, "db" + database, "keys=" + keys + ",expires=" + expiries.keys() + ",avg_ttl="
            + expiries.averageTtlMillis(SystemClock.wallMillis()));
      }
    }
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
    int advised = 0;
    for (var advice : view.advice()) {
      line(text, "advice" + advised++, advice.text());
    }
    int warned = 0;
    for (var warning : Warnings.of(node)) {
      line(text, "warning" + warned++, warning);
    }
    for (var trouble : node.shared().councilTrouble().stream().toList()) {
      line(text, "warning" + warned++, trouble);
    }
    line(text, "cluster_key", keyState(view));
    line(text, "replicas", view.isFormed() ? view.ring().replicas() : config.cluster().replicas());
    line(text, "read_level", config.cluster().readLevel());
    line(text, "write_level", config.cluster().writeLevel());
    line(text, "fsync", config.engine().fsync().name().toLowerCase(Locale.ROOT));
    line(text, "disk", node.engine().refusal().orElse("ok"));
    line(text, "catching_up", catchingUp());
    line(text, "salvage", salvage());
    line(text, "http_port", config.httpPort());
    line(text, "hints_pending", node.hints().tally().owners().stream().mapToLong(Owed::hints).sum());
    line(text, "hints_bytes", node.hints().tally().bytes());
    line(text, "antientropy_interval_s", config.antiEntropy().intervalMillis() / 1000);
    var partners = partners(view);
    int number = 0;
    for (var member : view.ringMembers()) {
      line(text, "node" + number++, describe(member, partners, view));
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
            + Math.max(0, SystemClock.wallMillis() - state.sinceMillis()) / 1000 + " s, " + state.records()
            + " records so far"
            + (state.isWaiting() ? ", waiting: too few of the other replicas can be reached" : "");
  }

  private String salvage() {
    var figures = node.engine().figures();
    return figures.slotsToSalvage() == 0
        ? "no"
        : figures.slotsToSalvage() + " slots to look for in the damaged database, " + figures.salvagedRecords()
            + " records so far";
  }

  private String describe(Member member, Set<NodeId> partners, ClusterView view) {
    boolean alive = view.isAlive(member.id());
    boolean self = member.id().equals(view.self().id());
    long keys = self ? node.engine().liveKeys().orElse(0) : member.load().keys();
    long disk = self ? node.engine().figures().diskBytes() : member.load().diskBytes();
    long uptime = (SystemClock.wallMillis() - member.load().startedAtMillis()) / 1000;
    String state = state(member, view);
    return "name=" + member.name() + ",id=" + member.id() + ",address=" + member.host() + ":" + member.clientPort()
        + ",cluster_port=" + member.ports().cluster() + ",tls_port=" + member.ports().tls() + ",state=" + state
        + ",zone="
        + member.zone() + ",share="
        + String.format(Locale.ROOT, "%.1f", view.isFormed() ? 100 * view.ring().share(member.id()) : 0) + ",keys="
        + keys
        + ",hints=" + node.hints().of(member.id()) + compared(member.id(), partners) + ",disk_bytes=" + disk
        + ",uptime_s="
        + (alive ? Math.max(0, uptime) : 0) + health(member, view)
        + (member.access().certificateEndSeconds() == 0
            ? ""
            : ",certificate_end=" + member.access().certificateEndSeconds());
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

  private static String version() {
    var version = InfoReport.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }
}
