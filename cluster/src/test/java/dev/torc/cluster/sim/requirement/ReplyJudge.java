package dev.torc.cluster.sim.requirement;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.cluster.SimRequests;
import dev.torc.cluster.sim.cluster.SimWaiters;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.option.Level;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Judges the commands of one {@link Tenant}, which sends one at a time. The model is the real interpreter on a keyspace
 * in memory. If a command must see all writes of its keys, it has the reply and the effect that the model has.
 * Otherwise a read may answer anything, and a write leaves its keys unknown.
 */
final class ReplyJudge implements SimRequests.Observer {
  /** An executor, and its wait for a level, each end a tenth earlier than the request. */
  private static final long EXECUTOR_MILLIS = SimConfig.COORDINATOR.timeoutMillis() * 4 / 5;

  private final SimCluster cluster;
  private final Promises promises;
  private final MemoryKeyspace model = new MemoryKeyspace();
  private final TreeMap<Key, KeyModel> keys = new TreeMap<>();
  /** The reads that a session has made with all writes in view, and how many writes their keys had. */
  private final Set<List<?>> repeatable = new LinkedHashSet<>();
  private int compared;
  /** Whether a request of the open command has failed. */
  private boolean hasFailedRequest;
  private boolean hasDeletedPlainly;
  private boolean hasMergedElements;

  ReplyJudge(SimCluster cluster) {
    this.cluster = cluster;
    this.promises = new Promises(cluster);
    cluster.watch(this::onStep);
  }

  KeyModel key(Key key, char kind) {
    return keys.computeIfAbsent(key, same -> new KeyModel(key, kind));
  }

  Collection<KeyModel> keys() {
    return keys.values();
  }

  MemoryKeyspace model() {
    return model;
  }

  /** How many replies were compared with the model. */
  int compared() {
    return compared;
  }

  private void onStep(StoreStep step) {
    if ((step instanceof HintStep.FetchKept || step instanceof HintStep.PutKept)
        && keys.get(((HintStep.OnKey) step).key()) instanceof KeyModel key) {
      key.hasMetFallback = true;
    }
  }

  @Override
  public Consumer<Outcome> onRequest(Request request) {
    hasMergedElements |= request instanceof Request.WriteElements;
    if (request instanceof Request.Write it && it.content().isTombstone() && !Level.STRONG.equals(it.level())
        && keys.get(it.key()) instanceof KeyModel key) {
      key.mayHideValue |= key.writes.stream().anyMatch(write -> write.reach().count() < write.reach().replicas());
    }
    hasDeletedPlainly |= request instanceof Request.Write it && it.content().isTombstone()
        && !Level.STRONG.equals(it.level());
    return outcome -> {
      hasFailedRequest |= OutcomeReplies.isError(outcome);
      var key = switch (request) {
        case Request.Read it -> keys.get(it.key());
        case Request.Write it -> keys.get(it.key());
        case Request.WriteElements it -> keys.get(it.key());
        default -> null;
      };
      if (key != null) {
        key.reported = Math.min(key.reported, replicas(outcome));
      }
    };
  }

  private static int replicas(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Found it -> it.replicas();
      case Outcome.Written it -> it.replicas();
      case Outcome.Incremented it -> it.replicas();
      case Outcome.Replaced it -> it.written().map(Outcome.Written::replicas).orElse(Integer.MAX_VALUE);
      case null, default -> Integer.MAX_VALUE;
    };
  }

  /** The keys of which the command may miss a write, even if no fallback stands in. */
  List<KeyModel> unseen(Issued issued) {
    for (var key : issued.keys()) {
      key.hasMetFallback = false;
      key.reported = Integer.MAX_VALUE;
    }
    return issued.keys().stream().filter(key -> !sees(issued, key, issued.setting().session())).toList();
  }

  /** A write with a context supersedes only that. A read or a swap covers its context. */
  private boolean sees(Issued issued, KeyModel key, int session) {
    boolean isFresh = key.isKnown && issued.context().filter(key::isFresh).isPresent();
    boolean seesByItself = promises.sees(promises.view(issued, key), session, key);
    if (issued.onlyReads() || issued.first() instanceof StrongCommand.KvCas) {
      return isFresh || seesByItself;
    }
    return seesByItself && (isFresh || issued.context().isEmpty());
  }

  /** The command begins. The result takes its reply. */
  Consumer<SimReply> begin(Issued issued) {
    hasFailedRequest = false;
    hasDeletedPlainly = false;
    hasMergedElements = false;
    return new Open(issued)::onReply;
  }

  /** Runs a command on the model. */
  Bytes run(int database, Program.Work work, int node) {
    model.beginRequest();
    return SimPrograms.run(List.of(Program.of(database, work)), model, cluster.node(node).moment().wallMillis())
        .getFirst().reply();
  }

  /** One command from its begin to its reply. Slots may move meanwhile, so a promise must hold at both times. */
  private final class Open {
    private final Issued issued;
    private final int session;
    private final long startedAt = cluster.kernel().now();
    private final boolean mustSucceed = cluster.isWell() && !cluster.moves();
    private final boolean seesAtFirst;
    private final List<Promises.Reach> firstReaches;
    /** The last process of each node that is down. */
    private final Map<SimNode, SimWaiters> down = new LinkedHashMap<>();
    private SimReply reply;

    private Open(Issued issued) {
      this.issued = issued;
      this.session = issued.setting().session();
      this.seesAtFirst = unseen(issued).isEmpty();
      this.firstReaches = issued.keys().stream().map(key -> promises.reach(issued, key)).toList();
      cluster.nodes().stream().filter(node -> !node.isUp()).forEach(node -> down.put(node, node.waiters()));
    }

    private void onReply(SimReply given) {
      reply = given;
      issued.keys().forEach(key -> key.note(cluster.kernel().now(), issued, given));
      boolean isInDoubt = reply.isUncertain() || Replies.hasFailedPart(issued, reply) || isTrimmingInterrupted();
      if (isInDoubt || reply.isRefused() || Replies.isBadLevel(reply) || hasWaitedInVain()) {
        check(!mustSucceed || Replies.isBadLevel(reply) || mayNameReapedWrites()
            || cluster.clients().oracle().wasStalled(startedAt, EXECUTOR_MILLIS), Invariant.RECOVERS, "fails");
        issued.keys().forEach(key -> key.isKnown &= !isInDoubt || issued.onlyReads());
      } else {
        onResult();
      }
    }

    /** XADD answers with its id, and the next one continues the trimming. */
    private boolean isTrimmingInterrupted() {
      return hasFailedRequest && reply.isResult() && issued.first() instanceof StreamCommand.Add;
    }

    /** A blocking command keeps waiting while nodes fail. Its time is so short that one attempt may outlast it. */
    private boolean hasWaitedInVain() {
      return hasFailedRequest && BlockingCommand.waits(issued.first()) && reply.text().matches("[*$]-1");
    }

    /** A session cannot tell whether a deletion that it saw only at fallbacks was reaped or is still on its way. */
    private boolean mayNameReapedWrites() {
      return (issued.context().isPresent() && !(issued.first() instanceof StrongCommand.KvCas))
          || issued.keys().stream()
              .anyMatch(key -> model.root(key.name()).isEmpty() && key.sessionsAtFallbacks.contains(session));
    }

    private void onResult() {
      boolean isExact = seesAtFirst && issued.keys().stream().allMatch(key -> sees(issued, key, session));
      var before = issued.keys().stream().map(key -> model.fingerprint(key.name())).toList();
      if (issued.first() instanceof StrongCommand.KvCas swap) {
        onSwap(swap.context(), issued.keys().getFirst(), isExact);
      } else {
        compare(isExact);
      }
      for (int i = 0; i < before.size(); i++) {
        var key = issued.keys().get(i);
        boolean isChanged = before.get(i) != model.fingerprint(key.name());
        if (key.reported == 0 && session != Setting.NO_SESSION) {
          key.sessionsAtFallbacks.add(session);
        }
        if (isExact && (isChanged || (issued.onlyReads() && before.size() == 1 && !reply.text().startsWith("-")))) {
          checkAllWereUp(key);
        }
        if (!issued.onlyReads() && (isChanged || !(issued.first() instanceof StrongCommand.KvCas))) {
          var reach = promises.reach(issued, key);
          var first = firstReaches.get(i);
          key.onWritten(first.replicas() > reach.replicas() ? first.atMost(reach.count()) : reach.atMost(first.count()),
              session);
          key.isKnown &= isExact && !mayStayEmpty(key);
        }
      }
      learn(isExact);
    }

    /** A key whose last element is removed without a majority still exists. */
    private boolean mayStayEmpty(KeyModel key) {
      return hasMergedElements && !cluster.isHealthy() && model.root(key.name()).isEmpty();
    }

    private void compare(boolean isExact) {
      var right = SimPrograms.oneLine(run(issued.setting().database(), issued.work(), issued.setting().node()).text());
      if ((isExact || repeatable.contains(repetition())) && !mayBeInexact()) {
        compared++;
        boolean needsSession = !issued.keys().stream().allMatch(key -> sees(issued, key, Setting.NO_SESSION));
        check(Replies.agree(issued, right, reply),
            needsSession ? Invariant.SESSIONS_SEE_WHAT_THEY_SAW : Invariant.COMMANDS_SEE_WRITES,
            "does not answer " + right);
      }
    }

    /**
     * A merged push succeeds if no replica can count the list. A plain deletion does not know a value that its
     * coordinator has missed, unless its session has seen that.
     */
    private boolean mayBeInexact() {
      return (hasFailedRequest && !issued.isProgram() && issued.first() instanceof ListCommand.Push)
          || (hasDeletedPlainly && !cluster.isHealthy()
              && issued.keys().stream().anyMatch(key -> key.writes.stream().anyMatch(this::mayBeMissed)));
    }

    private boolean mayBeMissed(KeyModel.Write write) {
      return write.reach().count() < write.reach().replicas() && !write.sessions().contains(session);
    }

    /** A context of a deletion may match nothing after reaping. The empty one matches a key without any value. */
    private void onSwap(Bytes context, KeyModel key, boolean isExact) {
      var type = model.root(key.name()).map(Root::type);
      long fingerprint = model.fingerprint(key.name());
      boolean isSwapped = Replies.isSwapped(reply);
      boolean mayMatch = context.size() == 0
          ? type.isEmpty()
          : key.contexts.stream().anyMatch(it -> it.text().equals(context) && it.fingerprint() == fingerprint);
      boolean mustMatch = context.size() == 0
          ? type.isEmpty() && !key.mayHideValue
          : key.isWhole(context) && type.equals(Optional.of(ValueType.STRING));
      compared += isExact ? 1 : 0;
      check(!isExact || (isSwapped ? mayMatch : !mustMatch), Invariant.SWAPS_MATCH_THEIR_CONTEXT, "is wrong");
      if (isSwapped) {
        check(context.size() == 0
            || Replies.parsed(context, key)
                .isCoveredBy(Replies.parsed(Replies.context(reply).orElseThrow(), key).version()),
            Invariant.SWAPS_MATCH_THEIR_CONTEXT, "swaps at replicas that lack a write of its context");
        run(issued.setting().database(), issued.work(), issued.setting().node());
        key.writes.clear();
        key.mayHideValue = false;
      }
    }

    private void checkAllWereUp(KeyModel key) {
      if (!cluster.moves() && Level.ALL.equals(promises.level(issued, key))) {
        down.forEach((node, process) -> check(
            !node.waiters().equals(process) || !promises.replicas(key).contains(node.id()),
            Invariant.ALL_ASKS_EVERY_REPLICA, "succeeds while node " + node.index() + " is down"));
      }
    }

    private void learn(boolean isExact) {
      var key = issued.keys().getFirst();
      if (issued.keys().size() == 1 && issued.words().stream().noneMatch(word -> word.isWord("FIELD"))) {
        Replies.context(reply).ifPresent(
            text -> key.contexts.add(new KeyModel.Seen(text, model.fingerprint(key.name()), isExact ? key.written : -1,
                issued.onlyReads() || issued.first() instanceof StrongCommand.KvCas)));
      }
      if (isExact && issued.onlyReads() && session != Setting.NO_SESSION) {
        repeatable.add(repetition());
        if (showsAll(key)) {
          key.writes.forEach(write -> write.sessions().add(session));
        }
      }
    }

    private boolean showsAll(KeyModel key) {
      return !issued.isProgram() && !reply.isWrongType() && issued.words().stream().map(Bytes::text).toList()
          .equals(TableForms.showing(key.kind, key.key.bytes().text()));
    }

    private List<?> repetition() {
      return List.of(issued.commands(), issued.wrapping(), issued.setting().database(), session,
          issued.keys().stream().map(key -> key.isKnown ? key.written : -1).toList());
    }

    private void check(boolean holds, Invariant invariant, String what) {
      if (!holds) {
        cluster.violations().report(invariant, issued + " " + what + issued.keys());
        issued.keys().forEach(key -> key.isKnown = false);
      }
    }
  }
}
