package dev.torc.cluster.coordination.read;

import dev.torc.cluster.coordination.operation.Coordination;
import dev.torc.cluster.coordination.operation.EventContext;
import dev.torc.cluster.coordination.operation.ReplyTarget;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Explained.Copy;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The report of what each replica holds of a key, for an operator. Every live replica is asked. The report contains all
 * answers until the timeout. Nothing is merged or repaired. Of a large record, a replica only sends the version and the
 * number of siblings.
 */
public final class ExplainCoordination extends Coordination {
  public static final int LARGE_BYTES = 1_024;

  /** The answer of a replica, or the reason why there is none. */
  private record Report(Optional<VersionVector> version, Optional<StoredRecord> record, int siblings, String error) {
    private static Report failed(String error) {
      return new Report(Optional.empty(), Optional.empty(), 0, error);
    }
  }

  private final Request.Explain explain;
  private PreferenceList replicas;
  private boolean[] isUp;
  private Report[] reports;
  private int missing;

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
    missing = replicas.size();
    for (int i = 0; i < replicas.size(); i++) {
      var replica = replicas.nodes().get(i);
      isUp[i] = context.isLive(replica);
      if (isUp[i]) {
        context.ask(this, replica, new StoreStep.Fetch(explain.key(), LARGE_BYTES));
      }
    }
    for (int i = 0; i < replicas.size(); i++) {
      if (!isUp[i]) {
        onReport(replicas.nodes().get(i), Report.failed("cannot be reached"), context);
      }
    }
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    onReport(replica, report(answer), context);
  }

  private static Report report(StoreAnswer answer) {
    return switch (answer) {
      case StoreAnswer.Held held -> new Report(Optional.of(held.record().version()), Optional.of(held.record()),
          held.record().siblings().size(), "");
      case StoreAnswer.HeldVersion held ->
        new Report(Optional.of(held.version()), Optional.empty(), held.siblings(), "");
      case StoreAnswer.Failed failed -> Report.failed(failed.reason());
      case StoreAnswer.CatchingUp catchingUp -> report(catchingUp.content());
      default -> Report.failed("unexpected answer " + answer.getClass().getSimpleName());
    };
  }

  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    onReport(replica, Report.failed(switch (failure) {
      case UNDELIVERED -> "was not asked: too many messages wait for it (peer.queue-limit)";
      case LOST -> "the connection broke";
    }), context);
  }

  @Override
  public void onTimeout(EventContext context) {
    conclude(context);
  }

  private void onReport(NodeId replica, Report what, EventContext context) {
    reports[replicas.nodes().indexOf(replica)] = what;
    if (--missing == 0) {
      conclude(context);
    }
  }

  private void conclude(EventContext context) {
    var copies = new ArrayList<Copy>(reports.length);
    for (int i = 0; i < reports.length; i++) {
      var one = reports[i] == null ? Report.failed("did not answer" + within(context)) : reports[i];
      copies.add(new Copy(replicas.nodes().get(i), isUp[i], one.version, one.record, isInSync(one), one.error));
    }
    finish(new Outcome.Explained(List.copyOf(copies)), context);
  }

  private boolean isInSync(Report one) {
    if (one.version.isEmpty()) {
      return false;
    }
    for (var other : reports) {
      if (other != null && other.version.isPresent()) {
        boolean same = one.version.get().equals(other.version.get());
        if (same ? one.siblings > other.siblings : !one.version.get().covers(other.version.get())) {
          return false;
        }
      }
    }
    return true;
  }
}
