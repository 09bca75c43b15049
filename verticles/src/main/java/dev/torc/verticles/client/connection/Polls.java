package dev.torc.verticles.client.connection;

import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.ring.NodeId;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Asks other nodes a question, and collects their answers. These arrive on any event loop, so any thread may use it.
 */
public final class Polls {
  /** After this time, the nodes that have not answered are left out. */
  public static final long PATIENCE_MILLIS = 1_000;

  private final Map<Long, Poll> open = new HashMap<>();
  private long lastId;

  private static final class Poll {
    private final List<Bytes> answers = new ArrayList<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private int unanswered;
  }

  /** @param result the next step of the current command */
  public void ask(PeerMessage.Subject subject, Bytes question, SharedView shared, Vertx vertx,
      Consumer<List<Bytes>> result) {
    var back = Scopes.backOn(vertx.getOrCreateContext());
    var unused = ask(subject, question, shared).thenAccept(answers -> back.execute(() -> result.accept(answers)));
  }

  /** The result is completed on any thread, and never fails. */
  public CompletableFuture<List<Bytes>> ask(PeerMessage.Subject subject, Bytes question, SharedView shared) {
    return open(subject, question, shared, PATIENCE_MILLIS, shared::postToAll);
  }

  /** @param result the next step of the current command. It learns whether the node has answered */
  public void askOne(NodeId node, PeerMessage.Subject subject, SharedView shared, Vertx vertx,
      Consumer<Boolean> result) {
    var back = Scopes.backOn(vertx.getOrCreateContext());
    var unused = askOne(node, subject, Bytes.EMPTY, shared, PATIENCE_MILLIS)
        .thenAccept(answers -> back.execute(() -> result.accept(!answers.isEmpty())));
  }

  /** The result is completed on any thread, and never fails. It is empty if the node has not answered in time. */
  public CompletableFuture<List<Bytes>> askOne(NodeId node, PeerMessage.Subject subject, Bytes question,
      SharedView shared, long timeoutMillis) {
    return open(subject, question, shared, timeoutMillis, notice -> {
      shared.post(node, notice);
      return 1;
    });
  }

  /** @param post returns the number of receivers */
  private synchronized CompletableFuture<List<Bytes>> open(PeerMessage.Subject subject, Bytes question,
      SharedView shared, long timeoutMillis, ToIntFunction<PeerMessage.Notice> post) {
    var poll = new Poll();
    long id = ++lastId;
    open.put(id, poll);
    var asker = new ByteWriter(16).i64(shared.current().self().id().value()).i64(id);
    poll.unanswered = post.applyAsInt(new PeerMessage.Notice(subject, Bytes.of(asker.toArray()), question));
    if (poll.unanswered == 0) {
      poll.ended.complete(null);
    }
    return poll.ended.completeOnTimeout(null, timeoutMillis, TimeUnit.MILLISECONDS).thenApply(nothing -> end(id));
  }

  /** Answers the question of another node. */
  public static void answer(PeerMessage.Notice question, Bytes answer, SharedView shared) {
    var asker = new ByteReader(question.name().array());
    shared.post(new NodeId(asker.i64()), new PeerMessage.Notice(PeerMessage.Subject.COUNTED,
        Bytes.of(new ByteWriter(16).i64(asker.i64()).toArray()), answer));
  }

  public synchronized void onAnswer(PeerMessage.Notice answer) {
    long id = new ByteReader(answer.name().array()).i64();
    var poll = open.get(id);
    if (poll != null) {
      poll.answers.add(answer.text());
      if (--poll.unanswered == 0) {
        poll.ended.complete(null);
      }
    }
  }

  private synchronized List<Bytes> end(long id) {
    return open.remove(id).answers;
  }
}
