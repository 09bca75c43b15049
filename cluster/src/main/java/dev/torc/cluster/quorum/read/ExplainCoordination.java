package dev.torc.cluster.quorum.read;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Explained.Copy;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The report of what each replica holds of a key, for an operator. Every live replica is asked. The report contains all
 * answers until the timeout. Nothing is merged or repaired. Of a large record, a replica only sends the version and the
 * number of siblings. The version does not cover the elements of a collection, so a second step asks for their
 * checksum. That step also brings the outline of a large record.
 */
public final class ExplainCoordination extends Coordination {
  public static final int LARGE_BYTES = 1_024;

  /**
   * The answers of a replica. After an error, it keeps what the replica has answered before.
   *
   * @param checksum of the live elements
   */
  private record Report(Optional<VersionVector> version, Optional<StoredRecord> record, int siblings, long checksum,
      String error, Optional<StoredRecord> outline) {
    private static final Report NONE = new Report(Optional.empty(), Optional.empty(), 0);

    private Report(Optional<VersionVector> version, Optional<StoredRecord> record, int siblings) {
      this(version, record, siblings, 0, "", Optional.empty());
    }

    private Report with(StoreAnswer.Seen seen) {
      return new Report(version, record, siblings, seen.summary().checksum(), error,
          record.isPresent() ? Optional.empty() : Optional.of(seen.record()));
    }

    private Report withError(String reason) {
      return new Report(version, record, siblings, checksum, reason, outline);
    }

    /** A large record does not show its type. */
    private boolean mayHaveElements() {
      return record.map(root -> Summary.typeOf(root) != ValueType.STRING).orElse(true);
    }
  }

  private final Request.Explain explain;
  private PreferenceList replicas;
  private boolean[] isUp;
  private Report[] reports;
  private final BitSet awaited = new BitSet();

  public ExplainCoordination(Request.Explain explain, ReplyTarget target) {
    super(target, explain.terms().timeoutMillis());
    this.explain = explain;
  }

  @Override
  public long lockPatienceMillis(EventContext context) {
    return 0;
  }

  @Override
  public void start(EventContext context) {
    replicas = context.replicas(explain.key(), explain.terms());
    isUp = new boolean[replicas.size()];
    reports = new Report[replicas.size()];
    Arrays.fill(reports, Report.NONE);
    awaited.set(0, replicas.size());
    for (int i = 0; i < replicas.size(); i++) {
      var replica = replicas.nodes().get(i);
      isUp[i] = context.isLive(replica);
      if (isUp[i]) {
        context.ask(this, replica, new StoreStep.Fetch(explain.key(), LARGE_BYTES));
      }
    }
    for (int i = 0; i < replicas.size(); i++) {
      if (!isUp[i]) {
        fail(i, "cannot be reached", context);
      }
    }
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    int index = replicas.nodes().indexOf(replica);
    switch (answer.content()) {
      case StoreAnswer.Held held -> onRecord(index, new Report(Optional.of(held.record().version()),
          Optional.of(held.record()), held.record().siblings().size()), context);
      case StoreAnswer.HeldVersion held ->
        onRecord(index, new Report(Optional.of(held.version()), Optional.empty(), held.siblings()), context);
      case StoreAnswer.Seen seen -> complete(index, reports[index].with(seen), context);
      case StoreAnswer.Failed failed when failed.cause() == StoreAnswer.Cause.COUNTING
          && reports[index].version.isPresent() ->
        askForChecksum(index, context);
      case StoreAnswer.Failed failed -> fail(index, failed.reason(), context);
      default -> fail(index, "unexpected answer " + answer.content().getClass().getSimpleName(), context);
    }
  }

  private void onRecord(int index, Report report, EventContext context) {
    if (report.mayHaveElements()) {
      reports[index] = report;
      askForChecksum(index, context);
    } else {
      complete(index, report, context);
    }
  }

  private void askForChecksum(int index, EventContext context) {
    context.ask(this, replicas.nodes().get(index), StoreStep.Look.atOutline(explain.key()));
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    fail(replicas.nodes().indexOf(replica), switch (failure) {
      case UNDELIVERED -> "was not asked: too many messages wait for it (peer.queue-limit)";
      case LOST -> "the connection broke";
    }, context);
  }

  @Override
  public void onTimeout(EventContext context) {
    awaited.stream().forEach(index -> reports[index] = reports[index].withError("did not answer" + within(context)));
    conclude(context);
  }

  private void fail(int index, String reason, EventContext context) {
    complete(index, reports[index].withError(reason), context);
  }

  private void complete(int index, Report report, EventContext context) {
    reports[index] = report;
    awaited.clear(index);
    if (awaited.isEmpty()) {
      conclude(context);
    }
  }

  private void conclude(EventContext context) {
    var copies = new ArrayList<Copy>(reports.length);
    for (int i = 0; i < reports.length; i++) {
      var one = reports[i];
      boolean isInSync = one.version.isPresent() && one.error.isEmpty() && hasLatestRecord(one)
          && hasUsualElements(one);
      copies.add(new Copy(replicas.nodes().get(i), isUp[i], one.version, one.record, isInSync, one.error, one.outline));
    }
    finish(new Outcome.Explained(List.copyOf(copies)), context);
  }

  private boolean hasLatestRecord(Report one) {
    for (var other : reports) {
      if (other.version.isPresent()) {
        boolean same = one.version.equals(other.version);
        if (same ? one.siblings > other.siblings : !one.version.orElseThrow().covers(other.version.get())) {
          return false;
        }
      }
    }
    return true;
  }

  /** Checksums do not show who is behind. So the elements that most replicas of this version have count as current. */
  private boolean hasUsualElements(Report one) {
    var alike = Arrays.stream(reports).filter(other -> other.error.isEmpty() && other.version.equals(one.version)
        && other.siblings == one.siblings).toList();
    return 2 * alike.stream().filter(other -> other.checksum == one.checksum).count() > alike.size();
  }
}
