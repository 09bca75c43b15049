package dev.torc.verticles.client.command;

import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.KvCommand.TopologyVerb;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.Polls;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Holds back the reply to a command that changes what all nodes apply, until that is in force at each reachable node.
 * These are policies, the classes of events, users, the topology, scripts and functions. After {@code request.timeout}
 * the reply follows in any case, and the other nodes learn of the change by themselves.
 *
 * <p>
 * There is one for each event loop.
 */
public final class SettingWaits {
  private static final long CHECK_MILLIS = 5;

  private final SharedView shared;
  private final Polls polls;
  private final Context context;
  private final Consumer<Runnable> readCode;
  private final long timeoutMillis;

  /**
   * What a node has to apply.
   *
   * @param epoch of the topology, which has the users; 0 for any
   * @param hasCode whether scripts or functions have changed
   */
  private record Change(long epoch, List<PolicyEntry> policies, boolean hasCode) {
    static Change decode(Bytes text) {
      var in = new ByteReader(text.array());
      return new Change(in.varint(), PolicyCodec.decode(in.bytes().array()).entries(), in.bool());
    }

    Bytes encoded() {
      return new ByteWriter(64).varint(epoch).bytes(Bytes.of(PolicyCodec.encode(PolicyTable.of(policies))))
          .bool(hasCode).finish();
    }
  }

  /** @param readCode has this node read the stored scripts and functions again, and then runs its argument */
  public SettingWaits(NodeState node, Context context, Consumer<Runnable> readCode) {
    this.shared = node.shared();
    this.polls = node.clients().polls();
    this.context = context;
    this.readCode = readCode;
    this.timeoutMillis = node.config().request().timeoutMillis();
  }

  /** Where the command has to send its reply. */
  public Consumer<RespValue> guard(Command command, Consumer<RespValue> reply) {
    return changeOf(command).<Consumer<RespValue>>map(change -> answer -> {
      if (answer instanceof RespValue.Error) {
        reply.accept(answer);
      } else {
        spread(change.get(), () -> reply.accept(answer));
      }
    }).orElse(reply);
  }

  /** The change is known after the command has run. */
  private Optional<Supplier<Change>> changeOf(Command command) {
    return Optional.ofNullable(switch (command) {
      case KvCommand.PolicySet set -> () -> new Change(0, entryOf(set.prefix()), false);
      case KvCommand.PolicyDel del -> () -> new Change(0, entryOf(del.prefix()), false);
      case ServerCommand.ConfigSet set when RuntimeSettings.concernCluster(set.settings()) ->
        () -> new Change(shared.current().epoch(), entryOf(Bytes.EMPTY), false);
      case AclCommand.SetUser set -> this::ofTopology;
      case AclCommand.DelUser del -> this::ofTopology;
      case KvCommand.Topology it when it.verb() != TopologyVerb.SHOW && it.verb() != TopologyVerb.CANSTOP ->
        this::ofTopology;
      case ScriptCommand.Flush flush -> SettingWaits::ofCode;
      case FunctionCommand.Load load -> SettingWaits::ofCode;
      case FunctionCommand.Delete delete -> SettingWaits::ofCode;
      case FunctionCommand.Flush flush -> SettingWaits::ofCode;
      case FunctionCommand.Restore restore -> SettingWaits::ofCode;
      default -> null;
    });
  }

  private List<PolicyEntry> entryOf(Bytes prefix) {
    return shared.current().policies().changes().stream().filter(it -> it.prefix().equals(prefix)).toList();
  }

  private Change ofTopology() {
    return new Change(shared.current().epoch(), List.of(), false);
  }

  private static Change ofCode() {
    return new Change(0, List.of(), true);
  }

  private void spread(Change change, Runnable then) {
    var others = polls.ask(new Polls.Question(PeerMessage.Subject.SETTING, change.encoded(),
        shared.current().othersAlive(), timeoutMillis), shared);
    var here = new CompletableFuture<Void>().completeOnTimeout(null, timeoutMillis, TimeUnit.MILLISECONDS);
    shared.enforce(List.of(), () -> here.complete(null));
    var unused = others.runAfterBothAsync(here, then, Scopes.backOn(context));
  }

  /** Another node has made a change. The topology arrives by itself. */
  public void onQuestion(PeerMessage.Notice question) {
    var change = Change.decode(question.text());
    Runnable answer = () -> Polls.answer(question, Bytes.EMPTY, shared);
    if (change.hasCode) {
      readCode.accept(answer);
    } else {
      when(() -> shared.current().epoch() >= change.epoch, () -> shared.enforce(change.policies, answer));
    }
  }

  /** Runs the action when the condition holds, or after the timeout. */
  private void when(BooleanSupplier condition, Runnable action) {
    check(condition, action, SystemClock.now().steadyMillis() + timeoutMillis, 1);
  }

  private void check(BooleanSupplier condition, Runnable action, long endMillis, long pauseMillis) {
    if (condition.getAsBoolean() || SystemClock.now().steadyMillis() >= endMillis) {
      action.run();
    } else {
      context.owner().setTimer(pauseMillis,
          timer -> check(condition, action, endMillis, Math.min(pauseMillis + 1, CHECK_MILLIS)));
    }
  }
}
