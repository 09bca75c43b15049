package dev.torc.verticles.client.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.quorum.requirement.DefaultLevels;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScriptReadsTest {
  private final Deque<Consumer<RespValue>> open = new ArrayDeque<>();
  private final List<RespValue> answers = new ArrayList<>();
  private boolean refusesAtOnce;
  private final ScriptReads<Bytes> reads = new ScriptReads<>((sha, next, failed) -> {
    if (refusesAtOnce) {
      failed.accept(RespValue.ZERO);
    } else {
      open.add(failed);
    }
  });

  @Test
  void callsOfOneScriptShareOnlyAReadThatStartsAfterThem() {
    IntStream.range(0, 500).forEach(i -> reads.read(Bytes.of("a"), known -> {}, answers::add));
    open.removeFirst().accept(RespValue.ZERO);
    assertThat(answers).hasSize(1);
    IntStream.range(0, ScriptReads.MAX_OPEN).forEach(i -> open.removeFirst().accept(RespValue.ZERO));
    assertThat(answers).hasSize(500);
    assertThat(open).isEmpty();
  }

  @Test
  void callsOfUnknownFunctionsShareTheReadsOfTheLibraries() {
    var sent = new ArrayList<Object>();
    var requests = (Requests) Proxy.newProxyInstance(Requests.class.getClassLoader(), new Class<?>[] {Requests.class},
        (proxy, method, arguments) -> sent.add(arguments[0]));
    var commands = new FunctionCommands(new Functions(1 << 20), new ScriptThreads(1), requests,
        new Requirements(DefaultLevels.AUTO, 60_000, () -> PolicyTable.EMPTY), null, 1 << 20);
    var call = new FunctionCommand.Call(Bytes.of("f"), false, List.of(), List.of(), Optional.empty());

    IntStream.range(0, 500).forEach(i -> commands.find(call, found -> {}, answers::add));

    assertThat(sent).hasSize(ScriptReads.MAX_OPEN);
  }

  @Test
  void aChangeOfFunctionsDoesNotStartAfterItsClientHasLeft() {
    var left = (Caller) Proxy.newProxyInstance(Caller.class.getClassLoader(), new Class<?>[] {Caller.class},
        (proxy, method, arguments) -> method.getName().equals("isAbandoned"));
    var commands = new FunctionCommands(null, null, null, null, null, 1 << 20);

    commands.run(new FunctionCommand.Flush(), left, answers::add);
    commands.run(new FunctionCommand.Delete(Bytes.of("app")), left, answers::add);

    assertThat(answers).containsExactly(OutcomeReplies.CLIENT_HAS_LEFT, OutcomeReplies.CLIENT_HAS_LEFT);
  }

  @Test
  void aReadThatThrowsLeavesItsPlaceToTheNext() {
    var begun = new ArrayList<Bytes>();
    var faulty = new ScriptReads<Bytes>((sha, next, failed) -> {
      begun.add(sha);
      throw new IllegalStateException("a fault of the test");
    });
    IntStream.rangeClosed(0, ScriptReads.MAX_OPEN).forEach(i -> faulty.read(Bytes.of("a"), known -> {}, answers::add));
    assertThat(begun).hasSize(ScriptReads.MAX_OPEN + 1);
  }

  @Test
  void fewReadsRunAtOnceAndEachCallIsAnswered() {
    IntStream.range(0, 50_000).forEach(i -> reads.read(Bytes.of("s" + i), known -> {}, answers::add));
    assertThat(open).hasSize(ScriptReads.MAX_OPEN);
    refusesAtOnce = true;
    open.forEach(failed -> failed.accept(RespValue.ZERO));
    assertThat(answers).hasSize(50_000);
  }

  @Test
  void overdueCallsWaitOnlyWhileReadsSucceed() {
    var nanos = new AtomicLong();
    var timed = new ScriptReads<Bytes>((sha, next, failed) -> open.add(failed), nanos::get, 2_000);
    IntStream.range(0, 100).forEach(i -> timed.read(Bytes.of("s" + i), known -> {}, answers::add));
    nanos.set(2_000_000_000);
    timed.read(Bytes.of("new"), known -> {}, answers::add);

    open.removeFirst().accept(RespValue.error("NOSCRIPT none"));
    assertThat(answers).hasSize(1);
    open.removeFirst().accept(ErrorCode.CLUSTERDOWN.error("no answer"));

    assertThat(answers).hasSize(101 - ScriptReads.MAX_OPEN).contains(ScriptReads.OVERDUE);
    assertThat(open).hasSize(ScriptReads.MAX_OPEN);
  }
}
