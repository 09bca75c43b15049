package dev.torc.compat.memory;

import dev.torc.compat.memory.Case.Level;
import dev.torc.compat.memory.Case.Mode;
import dev.torc.compat.resp.RespSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Runs one case and judges it. Redis gets each request that the nodes have not refused, and must give the same reply.
 * Afterwards both must hold the same data. So a refused request must have changed nothing.
 */
final class Trial {
  /** A refusal names a limit. A timeout is no refusal, because its request may have had an effect. */
  private static final Pattern REFUSAL = Pattern
      .compile("(ERR|BUSY|OOM|CLUSTERDOWN|NOREPLICAS) .*(too large|too long|more than|limit|memory|exceed).*");

  private final Twins twins;
  private final Case tried;
  private final Form form;
  private final List<String> faults = new ArrayList<>();
  private String outcome = "answered";

  Trial(Twins twins, Case tried) {
    this.twins = twins;
    this.tried = tried;
    this.form = tried.form();
  }

  /** Returns the faults of the replies and of the effect. */
  List<String> run() {
    var senders = tried.mode() == Mode.CLIENTS ? twins.nodes().running() : List.of(node());
    var clients = senders.stream()
        .map(node -> CompletableFuture.supplyAsync(() -> send(node), Thread::startVirtualThread)).toList();
    var replies = clients.stream().map(CompletableFuture::join).toList();
    var requests = tried.requests(form.inRedis());
    try (var model = twins.redis().connect()) {
      for (var ofClient : replies) {
        for (int i = 0; i < requests.size(); i++) {
          judge(ofClient.get(i), requests.get(i), model);
        }
      }
    }
    if (faults.isEmpty() && !form.onlyReads()) {
      faults.addAll(twins.differences(tried.shape()));
    }
    return faults.stream().distinct().limit(2).toList();
  }

  String outcome() {
    return outcome;
  }

  private int node() {
    var replicas = twins.nodes().replicas(tried.shape().keys().getFirst());
    var running = twins.nodes().running();
    return running.stream().filter(node -> replicas.contains(node) == tried.atReplica()).findFirst()
        .orElse(running.getFirst());
  }

  private List<Object> send(int node) {
    try (var socket = twins.nodes().connect(node)) {
      var reply = socket.call("KV.LEVEL", "READ", tried.level().name(), "WRITE", tried.level().name());
      if (!Replies.errors(reply).isEmpty()) {
        throw new AssertionError("KV.LEVEL answers " + reply);
      }
      return Replies.pipeline(socket, tried.requests(form.template()));
    }
  }

  private void judge(Object reply, List<List<String>> request, RespSocket model) {
    var errors = Replies.errors(reply);
    if (form.has('q') && tried.level() == Level.STRONG) {
      outcome = "refused: no such level";
      if (errors.isEmpty() || !errors.getFirst().contains("have no level strong")) {
        faults.add("must refuse the level, but the reply is " + Replies.brief(reply));
      }
      return;
    }
    if (!errors.isEmpty()
        && (!form.has('e') || (tried.mayBeRefused() && REFUSAL.matcher(errors.getFirst()).matches()))) {
      outcome = "refused: " + Replies.brief(errors.getFirst());
      if (!tried.mayBeRefused() || !REFUSAL.matcher(errors.getFirst()).matches()) {
        faults.add((tried.mayBeRefused() ? "no clear error, but " : "must succeed, but is ") + outcome);
      }
      return;
    }
    var expected = Replies.pipeline(model, List.of(request)).getFirst();
    boolean isCompared = !form.has('~') && form.template().equals(form.inRedis())
        && (tried.mode() != Mode.CLIENTS || form.onlyReads());
    if (isCompared && !comparable(reply).equals(comparable(expected))) {
      faults.add("the reply is " + Replies.brief(reply) + ", and that of Redis " + Replies.brief(expected));
    }
  }

  private Object comparable(Object reply) {
    return form.has('u') ? Replies.leaves(reply).map(String::valueOf).sorted().toList() : reply;
  }
}
