package dev.torc.cluster.data.ring;

import java.util.Objects;
import java.util.Optional;

/**
 * A member of the cluster: its place on the ring, and whether it is to hold slots.
 *
 * @param before what the last change replaced, until all slots have moved accordingly. A newcomer was {@code OUT}
 */
public record TopologyMember(RingMember place, Standing standing, Optional<Before> before) {
  public enum Standing {
    /** It is to hold its part of the slots. */
    IN,
    /** It leaves: it gives away its slots, and then its entry is removed. */
    OUT,
    /** It is gone for good. The other owners replace it, and then its entry is removed. */
    DEAD
  }

  /** An earlier entry of the same member. */
  public record Before(Standing standing, int position, int weight) {}

  public TopologyMember {
    Objects.requireNonNull(place);
    Objects.requireNonNull(standing);
    Objects.requireNonNull(before);
  }

  public TopologyMember(RingMember place, Standing standing) {
    this(place, standing, Optional.empty());
  }

  /** A node that was no member before. */
  public static TopologyMember joining(RingMember place) {
    return new TopologyMember(place, Standing.IN,
        Optional.of(new Before(Standing.OUT, place.position(), place.weight())));
  }

  public NodeId id() {
    return place.id();
  }

  public boolean isIn() { return standing == Standing.IN; }

  public boolean isDead() { return standing == Standing.DEAD; }

  /** Whether slots still move because of the last change. */
  public boolean isChanging() { return before.isPresent(); }

  public boolean isJoining() { return isIn() && before.filter(it -> it.standing == Standing.OUT).isPresent(); }

  /** Whether the last change was taken back, and slots still return. */
  public boolean isReturning() {
    return before.filter(entry()::equals).isPresent();
  }

  /**
   * The entry after a change. If an earlier change is not complete, {@link #before} stays as it was before that one.
   */
  public TopologyMember as(Standing newStanding) {
    return new TopologyMember(place, newStanding, before.or(() -> Optional.of(entry())));
  }

  public TopologyMember at(int position, int weight) {
    return new TopologyMember(place.at(position, weight), standing,
        before.or(() -> Optional.of(entry())));
  }

  /** The member in another place. This cannot be taken back, so an earlier entry gets the new position too. */
  public TopologyMember movedTo(RingMember newPlace) {
    boolean isSameScope = newPlace.scope().equals(place.scope());
    return new TopologyMember(newPlace, standing,
        before.map(it -> isSameScope ? it : new Before(it.standing, newPlace.position(), newPlace.weight())));
  }

  /**
   * The member with an earlier entry. The way back is a change, too, but there is nothing to take back from it. So an
   * operator may repeat the command.
   */
  public TopologyMember as(Before wanted) {
    return wanted.equals(entry())
        ? this
        : new TopologyMember(place.at(wanted.position, wanted.weight),
            wanted.standing, Optional.of(wanted));
  }

  public TopologyMember settled() {
    return new TopologyMember(place, standing);
  }

  /** What a later change may come back to. */
  public Before entry() {
    return new Before(standing, place.position(), place.weight());
  }
}
