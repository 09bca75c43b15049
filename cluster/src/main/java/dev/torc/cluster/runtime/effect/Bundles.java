package dev.torc.cluster.runtime.effect;

import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.PeerMessage.Single;
import dev.torc.cluster.network.message.Request;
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

  /** The approximate size of the keys and values in a message. */
  public static long bytes(PeerMessage message) {
    return switch (message) {
      case Single single -> bytesOf(single);
      case PeerMessage.Together together -> together.parts().stream().mapToLong(Bundles::bytesOf).sum();
      case PeerMessage.Notice notice -> (long) notice.name().size() + notice.text().size();
    };
  }

  private static long bytesOf(Single message) {
    return switch (message) {
      case PeerMessage.Perform perform -> bytesOf(perform.step());
      case PeerMessage.Spread spread -> bytesOf(spread.perform().step());
      case PeerMessage.Performed performed -> AnswerSizes.sent(performed.answer());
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
        found.record().heldBytes() + found.surveys().stream().mapToLong(Survey::heldBytes).sum();
      case Outcome.Incremented number -> 0;
      case Outcome.NotIncremented error -> 0;
      case Outcome.Listed listed -> listed.keys().stream().mapToLong(key -> key.bytes().size()).sum();
      case Outcome.Executed executed -> executed.reply().size() + keyBytes(executed);
      case Outcome.Redirected redirected -> 0;
      case Outcome.LacksTime late -> 0;
      case Outcome.Swapped swapped -> 0;
      case Outcome.Written written -> 0;
      case Outcome.Replaced replaced -> 0;
      case Outcome.Counted counted -> 0;
      case Outcome.Flushed flushed -> 0;
      case Outcome.Gathered flushed -> 0;
      case Outcome.Explained explained -> 0;
      case Outcome.Confirmed confirmed -> 0;
      case Outcome.Refused refused -> 0;
      case Outcome.Uncertain uncertain -> 0;
    };
  }

  private static long keyBytes(Outcome.Executed executed) {
    long bytes = 0;
    for (int i = 0; i < executed.versions().size(); i++) {
      bytes += executed.versions().get(i).key().bytes().size();
    }
    return bytes;
  }

  private static long bytesOf(StoreStep step) {
    return keyBytes(step) + step.valueBytes();
  }

  private static long keyBytes(StoreStep step) {
    return switch (EpochStep.within(step)) {
      case StoreStep.Fetch fetch -> fetch.key().bytes().size() + bytesOf(fetch.elements());
      case StoreStep.OnKey onKey -> onKey.key().bytes().size();
      case HintStep.Keep keep -> keep.key().bytes().size();
      case ReapStep reap -> reap.key().bytes().size();
      case DiskStep.Witness witness -> AnswerSizes.DISKS_BYTES * witness.told().members().size();
      default -> 0;
    };
  }

  private static long bytesOf(List<Bytes> ids) {
    long bytes = 0;
    for (int i = 0; i < ids.size(); i++) {
      bytes += ids.get(i).size();
    }
    return bytes;
  }
}
