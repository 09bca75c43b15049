package dev.torc.cluster.effect;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.message.PeerMessage.Single;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.storage.BatchAnswer;
import dev.torc.cluster.storage.DiskStep;
import dev.torc.cluster.storage.EpochStep;
import dev.torc.cluster.storage.HintAnswer;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.MigrationAnswer;
import dev.torc.cluster.storage.ReapAnswer;
import dev.torc.cluster.storage.ReapStep;
import dev.torc.cluster.storage.SlotAnswer;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.TreeAnswer;
import dev.torc.cluster.storage.element.Survey;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Combines the messages that one event sends to the same node. So a command on a thousand keys costs each peer one
 * message, and the peer needs few messages for its answers. Messages to one destination keep their order. A bundle
 * takes the place of its first message.
 *
 * <p>
 * A large message is not bundled. On a connection small messages can pass large ones, and the memory of large ones is
 * limited. A bundle that is full is followed by another.
 */
public final class Bundles {
  /** Approximate size of the disks of one member. */
  private static final int DISKS_BYTES = 200;
  /** Maximum bytes of keys and values in one bundle. */
  static final int MOST_BYTES = 128 * 1024;
  /** Maximum bytes of the key and values of one part. A larger message is sent alone. */
  static final int MOST_BYTES_OF_A_PART = 16 * 1024;

  /** Messages that may be combined, in their order. */
  private static final class Bundle {
    private final Effect first;
    private final int place;
    private final List<Single> parts = new ArrayList<>();
    private long bytes;

    private Bundle(Effect first, int place) {
      this.first = first;
      this.place = place;
    }

    private boolean takes(Single part, long partBytes) {
      if (parts.size() == PeerMessage.Together.MAX_PARTS || bytes + partBytes > MOST_BYTES) {
        return false;
      }
      parts.add(part);
      bytes += partBytes;
      return true;
    }

    private Effect effect() {
      return parts.size() == 1 ? first : withMessage(first, new PeerMessage.Together(parts));
    }
  }

  private final List<Effect> bundled;
  /** For each destination, the bundle that is not full yet. */
  private final List<Bundle> growing = new ArrayList<>();
  private final List<Bundle> all = new ArrayList<>();

  private Bundles(int effects) {
    this.bundled = new ArrayList<>(effects);
  }

  /** Returns the list itself if no two of its messages have the same destination. */
  public static List<Effect> of(List<Effect> effects) {
    if (!haveOneWay(effects)) {
      return effects;
    }
    var bundles = new Bundles(effects.size());
    effects.forEach(bundles::add);
    bundles.all.forEach(bundle -> bundles.bundled.set(bundle.place, bundle.effect()));
    return bundles.bundled;
  }

  /**
   * Most events send one or two messages, so a comparison of all pairs is cheap. With many messages, an equal pair is
   * found early.
   */
  private static boolean haveOneWay(List<Effect> effects) {
    for (int i = 1; i < effects.size(); i++) {
      var effect = effects.get(i);
      for (int j = 0; message(effect) != null && j < i; j++) {
        if (goTheSameWay(effect, effects.get(j))) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean goTheSameWay(Effect one, Effect other) {
    return switch (one) {
      case Effect.Send send -> other instanceof Effect.Send too && send.to().equals(too.to());
      case Effect.Answer answer -> other instanceof Effect.Answer too && answer.origin() == too.origin();
      default -> false;
    };
  }

  private void add(Effect effect) {
    if (message(effect) instanceof Single part) {
      add(effect, part, bytesOf(part));
    } else {
      bundled.add(effect);
    }
  }

  private void add(Effect effect, Single part, long bytes) {
    int at = growingTowards(effect);
    boolean isSmall = bytes <= MOST_BYTES_OF_A_PART;
    if (isSmall && at >= 0 && growing.get(at).takes(part, bytes)) {
      return;
    }
    if (at >= 0) {
      growing.remove(at);
    }
    if (isSmall) {
      var bundle = new Bundle(effect, bundled.size());
      bundle.takes(part, bytes);
      growing.add(bundle);
      all.add(bundle);
    }
    bundled.add(effect);
  }

  private int growingTowards(Effect effect) {
    for (int i = 0; i < growing.size(); i++) {
      if (goTheSameWay(effect, growing.get(i).first)) {
        return i;
      }
    }
    return -1;
  }

  private static PeerMessage message(Effect effect) {
    return switch (effect) {
      case Effect.Send send -> send.message();
      case Effect.Answer answer -> answer.message();
      default -> null;
    };
  }

  private static Effect withMessage(Effect effect, PeerMessage message) {
    return switch (effect) {
      case Effect.Send send -> new Effect.Send(send.to(), message);
      case Effect.Answer answer -> new Effect.Answer(answer.origin(), message);
      default -> effect;
    };
  }

  private static long bytesOf(Single message) {
    return switch (message) {
      case PeerMessage.Perform perform -> bytesOf(perform.step());
      case PeerMessage.Spread spread -> bytesOf(spread.perform().step());
      case PeerMessage.Performed performed -> bytesOf(performed.answer());
      case PeerMessage.Forward forward -> forward.request().key().bytes().size() + bytesOf(forward.request());
      case PeerMessage.Forwarded forwarded -> bytesOf(forwarded.outcome());
      case PeerMessage.OfTopology other -> 0;
    };
  }

  private static long bytesOf(Request.ToReplica request) {
    return switch (request) {
      case Request.Write write -> write.valueBytes();
      case Request.Execute it -> it.work().bytes();
    };
  }

  private static long bytesOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Found found ->
        found.record().valueBytes() + found.surveys().stream().mapToLong(Survey::valueBytes).sum();
      case Outcome.Incremented number -> 0;
      case Outcome.NotIncremented error -> 0;
      case Outcome.Listed listed -> listed.keys().stream().mapToLong(key -> key.bytes().size()).sum();
      case Outcome.Executed executed -> executed.reply().size();
      case Outcome.Redirected redirected -> 0;
      case Outcome.LacksTime late -> 0;
      case Outcome.Swapped swapped -> 0;
      case Outcome.Written written -> 0;
      case Outcome.Replaced replaced -> 0;
      case Outcome.Counted counted -> 0;
      case Outcome.Flushed flushed -> 0;
      case Outcome.Explained explained -> 0;
      case Outcome.Confirmed confirmed -> 0;
      case Outcome.Refused refused -> 0;
      case Outcome.Uncertain uncertain -> 0;
    };
  }

  private static long bytesOf(StoreStep step) {
    return keyBytes(step) + step.valueBytes();
  }

  private static int keyBytes(StoreStep step) {
    return switch (EpochStep.within(step)) {
      case StoreStep.OnKey onKey -> onKey.key().bytes().size();
      case HintStep.Keep keep -> keep.key().bytes().size();
      case ReapStep reap -> reap.key().bytes().size();
      case DiskStep.Witness witness -> DISKS_BYTES * witness.told().members().size();
      default -> 0;
    };
  }

  private static long bytesOf(StoreAnswer answer) {
    return switch (answer) {
      case StoreAnswer.Held held -> held.record().valueBytes();
      case StoreAnswer.HeldPage held -> held.record().valueBytes();
      case StoreAnswer.HeldPageSum held -> held.record().valueBytes();
      case StoreAnswer.ElementSums sums -> 2L * Long.BYTES * sums.parts().size();
      case StoreAnswer.Lent lent -> 0;
      case StoreAnswer.LentActor lent -> lent.record().valueBytes();
      case StoreAnswer.Seen seen -> seen.record().valueBytes() + seen.survey().valueBytes();
      case StoreAnswer.HeldRange held -> held.record().valueBytes() + held.others().valueBytes();
      case StoreAnswer.Stored stored -> stored.record().valueBytes();
      case StoreAnswer.Page page -> page.keys().stream().mapToLong(key -> key.bytes().size()).sum();
      case StoreAnswer.HeldVersion version -> 0;
      case StoreAnswer.Merged merged -> 0;
      case StoreAnswer.Counted counted -> 0;
      case StoreAnswer.Confirmed confirmed -> 0;
      case StoreAnswer.Locked locked -> bytesOf(locked.answer());
      case BatchAnswer.Done done ->
        done.replies().stream().flatMap(it -> it.reply().stream()).mapToLong(Bytes::size).sum();
      case BatchAnswer.Ended ended -> ended.rows().stream().mapToLong(Bytes::size).sum();
      case BatchAnswer other -> 0;
      case StoreAnswer.Moved moved -> 0;
      case StoreAnswer.Witnessed witnessed -> DISKS_BYTES * witnessed.known().members().size();
      case StoreAnswer.Failed failed -> 0;
      case HintAnswer other -> 0;
      case MigrationAnswer.Held held -> held.state().size() + held.record().valueBytes();
      case MigrationAnswer.Open open -> open.keys().stream().mapToLong(key -> key.bytes().size()).sum();
      case ReapAnswer reap -> 0;
      case TreeAnswer.Digested digested ->
        digested.keys().stream().mapToLong(digest -> digest.key().bytes().size()).sum();
      case TreeAnswer.Compared other -> 0;
      case TreeAnswer.Divided other -> 0;
      case SlotAnswer.Lost lost -> (long) Integer.BYTES * lost.ranges().size();
      case StoreAnswer.CatchingUp catchingUp -> bytesOf(catchingUp.content());
      case SlotAnswer.Records page -> page.records().stream().mapToLong(kept -> kept.record().size()).sum();
    };
  }
}
