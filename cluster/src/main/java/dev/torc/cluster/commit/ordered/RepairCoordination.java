package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.storage.element.Summary;
import dev.torc.cluster.time.ByteTime;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Makes the live replicas of a key equal, after a vote has found them different. They compare their fingerprints, and
 * merge the records of the key. If their elements differ too, they compare a checksum of each page, and only the pages
 * that differ are sent.
 */
final class RepairCoordination extends Coordination {
  private static final int PAGE = 500;

  /** A replica that is silent for so long is left out. */
  private static final long SILENT_MILLIS = 250;

  private enum Phase {
    LOOKING,
    MERGING,
    COMPARING,
    FETCHING
  }

  private final Key key;
  private final Executor executor;
  private final List<NodeId> replicas = new ArrayList<>();
  private final Map<NodeId, StoreAnswer> answers = new LinkedHashMap<>();
  private Phase phase = Phase.LOOKING;
  private long askedMillis;

  /** The next page of elements; null if they are equal. */
  private Selected.Page page;

  RepairCoordination(Key key, Executor executor, long timeoutMillis) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.key = key;
    this.executor = executor;
  }

  /** Records contain only what is committed, so a repair does not wait for locks. */
  @Override
  public long lockPatienceMillis(EventContext context) {
    return 0;
  }

  @Override
  public void start(EventContext context) {
    executor.place(key, context).nodes().nodes().stream()
        .filter(node -> context.isLive(node) && executor.routes().silentMillis(node, context.now()) < SILENT_MILLIS)
        .forEach(replicas::add);
    askAll(Phase.LOOKING, new StoreStep.Look(key, Selected.NONE), context);
  }

  private void askAll(Phase next, StoreStep step, EventContext context) {
    phase = next;
    answers.clear();
    askedMillis = context.now().steadyMillis();
    replicas.forEach(replica -> context.ask(this, replica, step));
    context.lateAfter(this, SILENT_MILLIS + ByteTime.millis(step.valueBytes()));
    goOn(context);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.COUNTING) {
      askedMillis = context.now().steadyMillis();
      context.ask(this, replica, new StoreStep.Look(key, Selected.NONE));
    } else if (answer.content() instanceof StoreAnswer.Failed) {
      onFailure(replica, Failure.LOST, context);
    } else {
      answers.put(replica, answer.content());
      goOn(context);
    }
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    replicas.remove(replica);
    goOn(context);
  }

  @Override
  public void onLate(EventContext context) {
    if (answers.size() >= 2 && context.now().steadyMillis() - askedMillis >= SILENT_MILLIS) {
      context.dropCalls(this);
      replicas.retainAll(answers.keySet());
      goOn(context);
    }
  }

  private void goOn(EventContext context) {
    if (openCalls() > 0) {
      return;
    }
    if (replicas.size() < 2) {
      onTimeout(context);
      return;
    }
    switch (phase) {
      case LOOKING -> onLooked(context);
      case MERGING -> compare(context);
      case COMPARING -> onCompared(context);
      case FETCHING -> onFetched(context);
    }
  }

  private void onLooked(EventContext context) {
    var all = answered(StoreAnswer.Seen.class);
    if (all.stream().mapToLong(seen -> seen.summary().fingerprint(key, seen.record())).distinct().count() < 2) {
      onTimeout(context);
      return;
    }
    context.announce(Effect.Event.STRONG_REJOIN);
    var merged = all.stream().map(StoreAnswer.Seen::record).reduce(StoredRecord.EMPTY, StoredRecord::merge);
    var type = Summary.typeOf(merged);
    boolean areEqual = all.stream().allMatch(seen -> Summary.typeOf(seen.record()) == type
        && seen.summary().checksum() == all.getFirst().summary().checksum());
    page = type == ValueType.STRING || areEqual ? null : new Selected.Page(type, 0, PAGE);
    askAll(Phase.MERGING, new StoreStep.Merge(key, merged), context);
  }

  private void compare(EventContext context) {
    if (page == null) {
      onTimeout(context);
    } else {
      askAll(Phase.COMPARING, new StoreStep.FetchPage(key, page, 0), context);
    }
  }

  /** A replica sends an empty page as it is, and any other as its checksum. */
  private void onCompared(EventContext context) {
    var sums = answered(StoreAnswer.HeldPageSum.class);
    var empty = answered(StoreAnswer.HeldPage.class);
    int lastPlace = IntStream.concat(sums.stream().mapToInt(StoreAnswer.HeldPageSum::lastPlace),
        empty.stream().mapToInt(StoreAnswer.HeldPage::lastPlace)).min().orElse(Key.LAST_PLACE);
    if (sums.isEmpty() || empty.isEmpty() && sums.stream().allMatch(it -> it.sum() == sums.getFirst().sum())) {
      passPage(lastPlace);
      compare(context);
    } else {
      askAll(Phase.FETCHING, new StoreStep.FetchPage(key, page), context);
    }
  }

  private void onFetched(EventContext context) {
    var pages = answered(StoreAnswer.HeldPage.class);
    int lastPlace = pages.stream().mapToInt(StoreAnswer.HeldPage::lastPlace).min().orElse(Key.LAST_PLACE);
    var merged = pages.stream().map(StoreAnswer.HeldPage::record).reduce(StoredRecord.EMPTY, StoredRecord::merge);
    var differing = Selected.upTo(lastPlace, merged.elements()).stream()
        .filter(it -> pages.stream().anyMatch(held -> !held.record().element(it.id()).equals(it.record()))).toList();
    passPage(lastPlace);
    askAll(Phase.MERGING, new StoreStep.Merge(key, merged.withElements(differing)), context);
  }

  private void passPage(int lastPlace) {
    page = lastPlace == Key.LAST_PLACE ? null : new Selected.Page(page.type(), lastPlace + 1, PAGE);
  }

  private <A> List<A> answered(Class<A> kind) {
    return answers.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
    executor.onRepaired(key);
  }
}
