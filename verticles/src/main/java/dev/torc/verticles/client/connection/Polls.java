package dev.torc.verticles.client.connection;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Asks other nodes a question, and collects their answers. Each question to all nodes goes this way. The answers arrive
 * on any event loop, so any thread may use it.
 */
public final class Polls {
  /** After this time, the nodes that have not answered are left out. */
  public static final long TIMEOUT_MILLIS = 1_000;

  /** @param isAwaited false for a node whose answer is not worth a further wait. Any thread calls it */
  public record Question(PeerMessage.Subject subject, Bytes text, List<NodeId> nodes, long timeoutMillis,
      Predicate<NodeId> isAwaited) {
    public Question(PeerMessage.Subject subject, Bytes text, List<NodeId> nodes, long timeoutMillis) {
      this(subject, text, nodes, timeoutMillis, node -> true);
    }
  }

  /** @param missing the nodes that were asked, and have not answered */
  public record Answers(List<Bytes> texts, List<NodeId> missing) {}

  /** Each node is asked under an id of its own: the first one, plus its place among the nodes. */
  private static final class Poll {
    private final Question question;
    private final Bytes[] answers;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private int unanswered;

    private Poll(Question question) {
      this.question = question;
      this.unanswered = question.nodes.size();
      this.answers = new Bytes[unanswered];
    }

    private List<NodeId> missing() {
      return IntStream.range(0, answers.length).filter(i -> answers[i] == null).mapToObj(question.nodes::get).toList();
    }
  }

  /** By their first ids. */
  private final NavigableMap<Long, Poll> open = new TreeMap<>();
  /** An answer to an earlier process must not count. */
  private long nextId = new SecureRandom().nextLong(Long.MAX_VALUE / 2);

  /** The result is completed on any thread, and never fails. */
  public CompletableFuture<Answers> ask(Question question, SharedView shared) {
    if (question.nodes.isEmpty()) {
      return CompletableFuture.completedFuture(new Answers(List.of(), List.of()));
    }
    var poll = new Poll(question);
    long firstId = begin(poll);
    for (int i = 0; i < question.nodes.size(); i++) {
      var asker = new ByteWriter(2 * Long.BYTES).i64(shared.current().self().id().value()).i64(firstId + i);
      shared.post(question.nodes.get(i), new PeerMessage.Notice(question.subject, asker.finish(), question.text));
    }
    return poll.ended.completeOnTimeout(null, question.timeoutMillis, TimeUnit.MILLISECONDS)
        .thenApply(nothing -> end(firstId));
  }

  /**
   * Asks all other members that are up.
   *
   * @param result the next step of the current command
   */
  public void ask(PeerMessage.Subject subject, Bytes question, SharedView shared, Vertx vertx,
      Consumer<List<Bytes>> result) {
    var back = Scopes.backOn(vertx.getOrCreateContext());
    var unused = ask(new Question(subject, question, shared.current().othersAlive(), TIMEOUT_MILLIS), shared)
        .thenAccept(answers -> back.execute(() -> result.accept(answers.texts)));
  }

  /** The result is completed on any thread, and never fails. It is empty if the node has not answered in time. */
  public CompletableFuture<List<Bytes>> askOne(NodeId node, PeerMessage.Subject subject, Bytes question,
      SharedView shared) {
    return ask(new Question(subject, question, List.of(node), TIMEOUT_MILLIS), shared).thenApply(Answers::texts);
  }

  private synchronized long begin(Poll poll) {
    open.put(nextId, poll);
    nextId += poll.answers.length;
    return open.lastKey();
  }

  public static NodeId asker(PeerMessage.Notice question) {
    return new NodeId(new ByteReader(question.name().array()).i64());
  }

  /** Answers the question of another node. */
  public static void answer(PeerMessage.Notice question, Bytes answer, SharedView shared) {
    var asker = new ByteReader(question.name().array());
    shared.post(new NodeId(asker.i64()),
        new PeerMessage.Notice(PeerMessage.Subject.COUNTED, BigEndian.of(asker.i64()), answer));
  }

  public void onAnswer(PeerMessage.Notice answer) {
    take(new ByteReader(answer.name().array()).i64(), answer.text()).ifPresent(poll -> poll.ended.complete(null));
  }

  /** Returns the poll if that was its last answer. */
  private synchronized Optional<Poll> take(long id, Bytes answer) {
    var entry = open.floorEntry(id);
    if (entry == null || id - entry.getKey() >= entry.getValue().answers.length) {
      return Optional.empty();
    }
    var poll = entry.getValue();
    int place = (int) (id - entry.getKey());
    poll.unanswered -= poll.answers[place] == null ? 1 : 0;
    poll.answers[place] = answer;
    return poll.unanswered == 0 ? Optional.of(poll) : Optional.empty();
  }

  /** Ends the polls that wait only for nodes which cannot be reached. Called several times a second. */
  public void onPulse(Predicate<NodeId> isLive) {
    missingByPoll().forEach((poll, missing) -> {
      if (missing.stream().noneMatch(isLive.and(poll.question.isAwaited))) {
        poll.ended.complete(null);
      }
    });
  }

  private synchronized Map<Poll, List<NodeId>> missingByPoll() {
    return open.values().stream().collect(Collectors.toMap(poll -> poll, Poll::missing));
  }

  private synchronized Answers end(long firstId) {
    var poll = open.remove(firstId);
    return new Answers(Arrays.stream(poll.answers).filter(Objects::nonNull).toList(), poll.missing());
  }
}
