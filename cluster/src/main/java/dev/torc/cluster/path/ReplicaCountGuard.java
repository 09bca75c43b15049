package dev.torc.cluster.path;

import dev.torc.cluster.data.key.CodeKeys;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks a change of the policies. The N of a prefix decides which nodes hold its keys, and nothing moves keys. So a
 * change that gives a key another N, or other replicas, is refused while such a key exists. The check scans the
 * cluster. It misses a key that is written during the scan. Stored scripts and functions count as keys.
 */
public final class ReplicaCountGuard {
  private static final int PAGE = 1000;
  private static final int NO_LIBRARY_BYTES = DumpPayload.ofLibraries(List.of()).size();

  private final KeyRequests requests;
  private final Bytes prefix;
  private final PolicyTable before;
  private final PolicyTable after;

  public ReplicaCountGuard(KeyRequests requests, Bytes prefix, PolicyTable after) {
    this.requests = requests;
    this.prefix = prefix;
    this.before = requests.requirements().policies();
    this.after = after;
  }

  /** @param then gets the refusal, if there is one */
  public void check(Consumer<Optional<RespValue>> then) {
    boolean isSame = before.resolve(prefix).replicas().equals(after.resolve(prefix).replicas())
        || (replicas(before, prefix) == replicas(after, prefix) && requests.ring().keepsOwnersWithOwnCount());
    if (isSame) {
      then.accept(Optional.empty());
    } else {
      scan(firstPage(StoreStep.EVERY_DATABASE),
          refusal -> refusal.ifPresentOrElse(any -> then.accept(refusal), () -> checkScripts(then)));
    }
  }

  private void checkScripts(Consumer<Optional<RespValue>> then) {
    if (prefix.text().matches("[0-9a-f]*")) {
      scan(firstPage(CodeKeys.SCRIPT_DATABASE),
          refusal -> refusal.ifPresentOrElse(any -> then.accept(refusal), () -> checkLibraries(then)));
    } else {
      checkLibraries(then);
    }
  }

  private void checkLibraries(Consumer<Optional<RespValue>> then) {
    if (!moves(CodeKeys.LIBRARIES)) {
      then.accept(Optional.empty());
      return;
    }
    var read = requests.requirements().read(CodeKeys.LIBRARIES, Level.QUORUM, Selected.NONE);
    requests.ask(read, ConnectionTerms.fresh(KeyEvents.NO_CLIENT), outcome -> {
      if (outcome instanceof Outcome.Found found) {
        then.accept(found.record().latest().filter(it -> it.content().value().size() > NO_LIBRARY_BYTES)
            .map(it -> refusal("the key 'functions' with all libraries; send FUNCTION FLUSH first")));
      } else {
        then.accept(Optional.of(OutcomeReplies.error(outcome)));
      }
    });
  }

  private RespValue refusal(String held) {
    return ErrorCode.ERR.error("N of '" + prefix + "' cannot change while it holds " + held);
  }

  private Request.Scan firstPage(int database) {
    return new Request.Scan(database, SlotRange.ALL, ScanPoint.START, PAGE, Optional.of(Glob.beginningWith(prefix)),
        Level.QUORUM);
  }

  private void scan(Request.Scan page, Consumer<Optional<RespValue>> then) {
    requests.ask(page, ConnectionTerms.fresh(KeyEvents.NO_CLIENT), outcome -> {
      if (!(outcome instanceof Outcome.Listed listed)) {
        then.accept(Optional.of(OutcomeReplies.error(outcome)));
        return;
      }
      var moving = listed.keys().stream().filter(this::moves).findFirst();
      if (moving.isPresent() || listed.next().isEnd()) {
        then.accept(moving.map(key -> refusal(key.database() == CodeKeys.SCRIPT_DATABASE
            ? "the script " + key.bytes() + "; send SCRIPT FLUSH first"
            : "keys such as '" + key.bytes() + "'")));
      } else {
        scan(page.from(listed.next()), then);
      }
    });
  }

  /** While the cluster changes its N, a slot may still have the former one. */
  private boolean moves(Key key) {
    return replicas(before, key.bytes()) != replicas(after, key.bytes())
        || !holders(before, key).equals(holders(after, key));
  }

  private int replicas(PolicyTable policies, Bytes key) {
    return policies.resolve(key).replicas().orElse(requests.ring().replicas());
  }

  private PreferenceList holders(PolicyTable policies, Key key) {
    return requests.ring().preferenceList(key.slot(), policies.resolve(key.bytes()).replicas().orElse(0));
  }
}
