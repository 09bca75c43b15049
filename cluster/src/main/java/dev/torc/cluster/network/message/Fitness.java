package dev.torc.cluster.network.message;

import dev.torc.cluster.data.key.Slot;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a node is fit for. The node judges that itself, and gossip spreads it. It is a preference: an unfit node still
 * does what no other node can do, and safety never depends on it.
 *
 * @param bits one for each {@link Trouble}, by its ordinal
 * @param quarters of its anchors that the node executes. A node that becomes fit takes them back one by one, and a
 *   saturated one gives some away
 * @param remoteness its time to a majority in coarse steps, 0 for the shortest
 */
public record Fitness(int bits, int quarters, int remoteness) {

  public static final int ALL_QUARTERS = 4;

  public static final Fitness FIT = new Fitness(0, ALL_QUARTERS);

  private static final List<Trouble> TROUBLES = List.of(Trouble.values());

  public enum Duty {
    /** Batches have the node as a voter. Otherwise it gets hints. */
    STORE,
    /** Batches wait for its vote, and reads ask it first. */
    VOTE,
    /** It runs the ordered requests of its anchors. */
    EXECUTE,
    /** Load balancers and the slot map send clients to it. */
    SERVE
  }

  /** Why a node is unfit. The ordinals are sent. */
  public enum Trouble {
    /** It still votes for batches that free space. */
    DISK_FULL("its disk is nearly full", Duty.STORE, Duty.SERVE),
    /** Also a disk without any space, and a sync that hangs. */
    DISK_FAILING("its disk takes no writes", Duty.STORE, Duty.VOTE, Duty.SERVE),
    /** Plain writes do not wait for syncs, so it serves clients. */
    DISK_SLOW("its disk syncs slowly", Duty.VOTE),
    /** A quota of processor time, the garbage collector or the machine's host stops it. */
    PAUSING("its process is paused much of the time", Duty.VOTE),
    /** It votes by the confirmed time. */
    CLOCK("its clock is too far from its peers'", Duty.SERVE),
    /** Gossip passes, and connections do not. */
    CUT_OFF("it cannot connect to most of the nodes that it hears", Duty.VOTE, Duty.SERVE),
    /** Slots that it is about to own do not count. */
    CATCHING_UP("it is catching up", Duty.VOTE),
    /** Only while they arrive. */
    AWAITING_HINTS("it receives the writes that it has missed", Duty.VOTE),
    /** Until it has caught up and has its hints for the first time. */
    STARTING("it has just started", Duty.SERVE),
    /** Its open batches still end. */
    STOPPING("it is about to stop", Duty.SERVE),
    /** Both ends of the link would execute for their own clients, and abort each other. A third node reaches both. */
    LINK_FAILING("its connection to a node that runs fails");

    private final String text;
    private final int prevented;

    /** No node with a trouble executes. */
    Trouble(String text, Duty... prevented) {
      this.text = text;
      this.prevented = Stream.of(prevented).mapToInt(duty -> 1 << duty.ordinal()).sum() | 1 << Duty.EXECUTE.ordinal();
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Fitness {
    if (bits >>> Trouble.values().length != 0 || quarters < 0 || quarters > ALL_QUARTERS) {
      throw new IllegalArgumentException("a fitness with the troubles " + bits + " and " + quarters + " quarters");
    }
  }

  public Fitness(int bits, int quarters) {
    this(bits, quarters, 0);
  }

  public Fitness withRemoteness(int steps) {
    return new Fitness(bits, quarters, steps);
  }

  public static Fitness of(Trouble trouble) {
    return FIT.with(trouble, true);
  }

  /** Adds the trouble if it applies. */
  public Fitness with(Trouble trouble, boolean applies) {
    return applies ? new Fitness(bits | bit(trouble), 0, remoteness) : this;
  }

  public boolean has(Trouble trouble) {
    return (bits & bit(trouble)) != 0;
  }

  public List<Trouble> troubles() {
    return TROUBLES.stream().filter(this::has).toList();
  }

  public boolean isFitTo(Duty duty) {
    for (int left = bits; left != 0; left &= left - 1) {
      if ((TROUBLES.get(Integer.numberOfTrailingZeros(left)).prevented & bit(duty)) != 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether its copies are probably current, and its answers in time. */
  public boolean keepsUp() {
    return isFitTo(Duty.VOTE) && isFitTo(Duty.STORE);
  }

  /** Whether it has no trouble, and takes the requests of this anchor. */
  public boolean executes(int anchor) {
    return bits == 0 && quarterOf(anchor) < quarters;
  }

  /** 0 without troubles, 1 if it still stores and serves, and else 2. */
  public int unfitness() {
    return bits == 0 ? 0 : isFitTo(Duty.STORE) && isFitTo(Duty.SERVE) ? 1 : 2;
  }

  /** Of the owners of an anchor, one with the least number executes. Troubles count first, then remoteness. */
  public int reluctance(int anchor) {
    return unfitness() << Short.SIZE | remoteness << 1 | (executes(anchor) ? 0 : 1);
  }

  public static int quarterOf(int anchor) {
    return anchor * ALL_QUARTERS / Slot.COUNT;
  }

  /** For operators; empty without troubles. */
  public String reasons() {
    return String.join(", and ", troubles().stream().map(trouble -> trouble.text).toList());
  }

  /** Such as "is unfit to vote, execute: it is catching up"; empty without troubles. */
  public Optional<String> complaint() {
    if (bits == 0) {
      return Optional.empty();
    }
    var duties = Stream.of(Duty.values()).filter(duty -> !isFitTo(duty))
        .map(duty -> duty.name().toLowerCase(Locale.ROOT)).toList();
    return Optional.of("is unfit to " + String.join(", ", duties) + ": " + reasons());
  }

  private static int bit(Enum<?> constant) {
    return 1 << constant.ordinal();
  }
}
