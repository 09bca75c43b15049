package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer.Counts;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the replicas of a slot range have answered to one {@link StrongCountCoordination}. */
final class RangeCounts {
  /** One change may be the repair of a replica. */
  private static final int MIN_CHANGES = 2;

  /** @param changes how often the hashes have differed from those of the answer before */
  private record Answer(Counts.Part latest, int changes) {}

  private final SlotRange range;
  private final List<PreferenceList> owners;
  private final Map<NodeId, Answer> answers = new TreeMap<>();
  private OptionalLong agreed = OptionalLong.empty();

  /** @param owners for each N, in the order of the hashes */
  RangeCounts(SlotRange range, List<PreferenceList> owners) {
    this.range = range;
    this.owners = owners;
  }

  SlotRange range() {
    return range;
  }

  List<PreferenceList> owners() {
    return owners;
  }

  /** The count of a replica that holds the same writes as a majority, for each N. */
  OptionalLong agreed() {
    return agreed;
  }

  /** Ranges of at most so many slots. A range that is small enough keeps its answers. */
  Stream<RangeCounts> split(int maxSlots) {
    return range.size() <= maxSlots
        ? Stream.of(this)
        : IntStream.iterate(range.from(), from -> from <= range.to(), from -> from + maxSlots)
            .mapToObj(from -> new RangeCounts(new SlotRange(from, Math.min(range.to(), from + maxSlots - 1)), owners));
  }

  void onAnswer(NodeId replica, Counts.Part part) {
    if (agreed.isPresent() || part.hashes().size() != owners.size()) {
      return;
    }
    answers.merge(replica, new Answer(part, 0), (before, now) -> new Answer(part,
        before.changes + (before.latest.hashes().equals(part.hashes()) ? 0 : 1)));
    // Of equal replicas, one may have swept more expired keys.
    agreed = ofAllKeys().filter(this::isOfMajority).mapToLong(it -> it.latest.keys()).min();
  }

  /** A count, if the range keeps changing at a majority. So clients are writing it. */
  OptionalLong estimate() {
    var counts = ofAllKeys().filter(it -> it.changes >= MIN_CHANGES).map(it -> it.latest.keys()).sorted().toList();
    int fewest = owners.stream().mapToInt(PreferenceList::size).min().orElseThrow();
    return counts.size() < Level.QUORUM.required(fewest)
        ? OptionalLong.empty()
        : OptionalLong.of(counts.get(counts.size() / 2));
  }

  /** The answers of the replicas that hold the keys of each N. */
  private Stream<Answer> ofAllKeys() {
    return answers.entrySet().stream().filter(it -> owners.stream().allMatch(list -> list.contains(it.getKey())))
        .map(Map.Entry::getValue);
  }

  private boolean isOfMajority(Answer answer) {
    for (int tree = 0; tree < owners.size(); tree++) {
      int equal = 0;
      for (var node : owners.get(tree).nodes()) {
        equal += answers.get(node) instanceof Answer other
            && other.latest.hashes().get(tree).equals(answer.latest.hashes().get(tree)) ? 1 : 0;
      }
      if (equal < Level.QUORUM.required(owners.get(tree).size())) {
        return false;
      }
    }
    return true;
  }
}
