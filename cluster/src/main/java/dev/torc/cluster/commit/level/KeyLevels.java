package dev.torc.cluster.commit.level;

import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.cluster.quorum.requirement.Requirement;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.protocol.command.option.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The levels of the keys of one ordered request. It does not change, so the thread of a script may use it.
 *
 * @param declared the keys that the request names
 */
public record KeyLevels(ChosenLevels chosen, boolean onlyReads, List<Key> declared, Requirements requirements,
    Ring ring) {
  public static KeyLevels of(Request.Execute request, EventContext context) {
    return new KeyLevels(request.levels(), request.onlyReads(), request.keys(), context.requirements(), context.ring());
  }

  /** The client's node has brought the session's writes of the declared keys to a majority. */
  public CommitLevel read(Key key) {
    if (chosen.isWeak(key.slot()) && !declared.contains(key)) {
      return new CommitLevel(Level.ALL, "");
    }
    return chosen.isBlind() ? CommitLevel.MAJORITY : level(key, Requirement::orderedRead);
  }

  public CommitLevel write(Key key) {
    return onlyReads ? CommitLevel.MAJORITY : level(key, Requirement::orderedWrite);
  }

  private CommitLevel level(Key key, BiFunction<Requirement, Integer, Level> side) {
    if (chosen.isMajority()) {
      return CommitLevel.MAJORITY;
    }
    var requirement = requirements.of(key.bytes(), chosen);
    int owners = ring.preferenceList(key.slot(), requirement.replicas()).owners();
    return CommitLevel.of(side.apply(requirement, owners), chosen.dataCenter(), ring);
  }

  /** The keys whose level is above a majority. */
  public static Map<Key, CommitLevel> aboveMajority(List<Key> keys, Function<Key, CommitLevel> side) {
    var levels = new LinkedHashMap<Key, CommitLevel>(0);
    for (var key : keys) {
      var level = side.apply(key);
      if (!level.isMajority()) {
        levels.put(key, level);
      }
    }
    return levels;
  }

  /** Whether none of these keys can have a {@link #refusal}. It is known without a look at each of many keys. */
  public boolean areSurelyReached(List<Key> keys, EventContext context) {
    return chosen.isMajority() && keys.size() > ring.members().size()
        && ring.members().stream().allMatch(member -> context.isLive(member.id()));
  }

  /**
   * The refusal if a level of the key cannot be reached.
   *
   * @param isWritten whether its level of writes counts
   */
  public Optional<Outcome.Refused> refusal(Key key, Place place, boolean isWritten, EventContext context) {
    var ofWrites = isWritten ? write(key) : CommitLevel.MAJORITY;
    var refusal = refusal(ofWrites, place, onlyReads, context);
    return refusal.isPresent() || chosen.isMajority() ? refusal : refusal(read(key), place, true, context);
  }

  private static Optional<Outcome.Refused> refusal(CommitLevel wanted, Place place, boolean reads,
      EventContext context) {
    var impossible = wanted.isMajority()
        ? Optional.<Outcome>empty()
        : Refusals.badLevel(new Terms(wanted.level(), place.replicas(), 0), reads, context);
    return impossible.isPresent()
        ? impossible.map(Outcome.Refused.class::cast)
        : LevelCheck.unreachable(place, wanted, reads, context);
  }
}
