package dev.torc.cluster.commit.executor;

import dev.torc.cluster.commit.execution.KeyResult;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.commit.level.CommitLevel;
import dev.torc.cluster.commit.level.LevelCheck;
import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Piece;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Groups of a round that are committed, or checked, together. */
final class Draft {
  private static final int MOST_VERSIONS = 128;
  private static final int HEADER_BYTES = 128;
  /** WAIT needs the version of each written key, and the commands of a pipeline share a request. */
  private static final int MAX_WRITTEN_VERSIONS = 10_000;
  /** With more replicas, the copies of the replies may cost much more than the writes. */
  private static final int MAX_REPLICAS_WITH_REPLIES = 16;

  final List<Round.Done<Execution>> jobs = new ArrayList<>();
  final List<KeyResult> keys = new ArrayList<>();
  final List<KeyPart> parts = new ArrayList<>();

  /** Each once. The first one has the executor as a replica, if any has. */
  final List<Place> places = new ArrayList<>();

  /** Of each of the {@link #parts}. */
  private final List<Place> placeOf = new ArrayList<>();
  /** In place of keys and parts, if the batch is large. */
  final List<Piece> pieces;
  private final long latestPackedHlc;
  /** Null until they are needed. */
  private List<Place> quorums;
  final List<NodeId> replicas;

  /** Those that the replicas keep. They are added when the votes begin. */
  final List<KeptReply> replies = new ArrayList<>();
  /** Whether it may be combined with other drafts. */
  boolean isShared = true;

  long bytes;

  /** What its executor counts for it, until the votes have ended. */
  long chargedBytes;

  /** For the replicas of all its keys; null until the votes begin. */
  private Batch whole;

  Draft(Round.Group<Execution> group, Function<Key, Place> placed, NodeId self) {
    jobs.addAll(group.jobs());
    keys.addAll(group.keys());
    pieces = group.packed().pieces();
    latestPackedHlc = group.packed().latestHlc();
    int anchor = Slot.COUNT - 1;
    for (var job : jobs) {
      anchor = Math.min(anchor, job.id().request.anchor());
      bytes += job.reply().size();
      isShared &= job.id().setbacks.sharesBatch();
    }
    var distinct = new LinkedHashSet<Place>();
    for (var key : keys) {
      parts.add(new KeyPart(key.key(), key.fingerprint(), anchor, key.writes()));
      placeOf.add(placed.apply(key.key()));
      distinct.add(placeOf.getLast());
      bytes += parts.getLast().bytes() + KeyPart.BYTES_OF_A_KEY * (1L + key.writes().elements().size());
    }
    // Replicas write each piece twice.
    pieces.forEach(piece -> bytes += 2 * piece.size());
    places.addAll(pieces.isEmpty() ? distinct : group.packed().places());
    for (int i = 0; i < places.size() && !places.getFirst().nodes().contains(self); i++) {
      Collections.swap(places, 0, i);
    }
    quorums = pieces.isEmpty() ? null : group.packed().quorums();
    replicas = BatchHeader.replicas(pieces.isEmpty() ? places : quorums);
  }

  /** One place for each list of replicas, which is enough to decide on majorities. No draft is added afterwards. */
  List<Place> quorums() {
    if (quorums == null) {
      var byNodes = new LinkedHashMap<PreferenceList, Place>();
      places.forEach(place -> byNodes.putIfAbsent(place.nodes(), place));
      quorums = List.copyOf(byNodes.values());
    }
    return quorums;
  }

  /** Whether all its keys have the same replicas. */
  private boolean hasOneListOfReplicas() {
    for (var place : places) {
      if (place.nodes().size() < replicas.size()) {
        return false;
      }
    }
    return true;
  }

  /** Whether it needs locks and a sync. Otherwise a check is enough. */
  boolean needsBatch() {
    for (var job : jobs) {
      if (job.hasWritten() || job.id().needsBatch()) {
        return true;
      }
    }
    return !pieces.isEmpty();
  }

  boolean hasWrites() {
    for (var part : parts) {
      if (part.isWritten()) {
        return true;
      }
    }
    return pieces.stream().anyMatch(Piece::writes);
  }

  /** The latest reading in the versions of the keys that it reads or writes. */
  long latestHlc() {
    long latest = latestPackedHlc;
    for (var key : keys) {
      latest = Math.max(latest, key.version().greatestHlc());
    }
    return latest;
  }

  /** Whether it has run aside. Its lane then accounts for its keys and its memory. */
  boolean isAside() {
    return jobs.getFirst().id().isAside();
  }

  /** Present if pieces are in it. */
  Optional<Spool> spool() {
    return Piece.spoolOf(pieces);
  }

  List<Piece> piecesOf(NodeId node) {
    return pieces.stream().filter(piece -> piece.replicas().contains(node)).toList();
  }

  /** Whether a level, or a batch that has failed without them, needs the unfit replicas too. */
  boolean needsEveryVote() {
    return jobs.stream().anyMatch(job -> job.id().setbacks.lackedVotes()) || hasLevel();
  }

  /** Whether a request needs more than any majority. */
  boolean hasLevel() {
    for (var job : jobs) {
      if (job.id().levels.areAboveMajority()) {
        return true;
      }
    }
    return false;
  }

  boolean hasMajorities(Predicate<NodeId> among) {
    return quorums().stream().allMatch(place -> place.hasMajority(among));
  }

  /** Whether a request of a committed batch waits for further replicas. */
  boolean awaitsLevel() {
    return pieces.isEmpty() && jobs.stream().anyMatch(job -> job.id().awaitsBatch());
  }

  /** The most differences that one of its requests has met. */
  int differences() {
    return jobs.stream().mapToInt(job -> job.id().setbacks.differences()).max().orElse(0);
  }

  /** The most failures of its requests. */
  int failures() {
    int most = 0;
    for (var job : jobs) {
      most = Math.max(most, job.id().setbacks.failures());
    }
    return most;
  }

  /** Takes over a draft without a common key. */
  void add(Draft other) {
    jobs.addAll(other.jobs);
    keys.addAll(other.keys);
    parts.addAll(other.parts);
    places.addAll(other.places);
    placeOf.addAll(other.placeOf);
    bytes += other.bytes;
  }

  Batch batchOf(BatchHeader header, NodeId replica) {
    var own = partsOf(replica);
    if (own.size() < parts.size()) {
      return new Batch(header, own, needsReplies(own) ? replies : List.of());
    }
    if (whole == null) {
      whole = new Batch(header, own, replies);
      if (whole.mayKeepEncoded()) {
        whole = whole.withEncoded(BatchCodec.write(whole, new ByteWriter(encodedBytes())).finish());
      }
    }
    return whole;
  }

  /** An estimate. The bytes of pieces are not in the batch. */
  private int encodedBytes() {
    return HEADER_BYTES + (pieces.isEmpty() ? (int) bytes : 0);
  }

  /**
   * Whether the replica of these keys must keep the replies. Each batch of a request has its first key, so the replicas
   * of that key find a duplicate. For a level, the kept reply also shows which replicas have the writes.
   */
  private boolean needsReplies(List<KeyPart> own) {
    if (replicas.size() <= MAX_REPLICAS_WITH_REPLIES || !pieces.isEmpty() || hasLevel()) {
      return true;
    }
    var firstKeys = new LinkedHashSet<Key>();
    jobs.forEach(job -> firstKeys.add(job.id().request.key()));
    return own.stream().anyMatch(part -> firstKeys.contains(part.key()));
  }

  /** Its own bytes, and those that its requests have read. */
  long heldBytes() {
    long held = bytes;
    for (var key : keys) {
      held += key.copiedBytes();
    }
    return held;
  }

  /** The keys of which the node is a replica. */
  List<KeyPart> partsOf(NodeId node) {
    if (hasOneListOfReplicas() && places.getFirst().nodes().contains(node)) {
      return parts;
    }
    var own = new ArrayList<KeyPart>(parts.size());
    for (int i = 0; i < parts.size(); i++) {
      if (placeOf.get(i).nodes().contains(node)) {
        own.add(parts.get(i));
      }
    }
    return own;
  }

  long leftMillis(EventContext context) {
    long most = 1;
    for (var job : jobs) {
      most = Math.max(most, job.id().leftMillis(context));
    }
    return most;
  }

  /** The batch is committed, or the check has passed. Answers the requests whose level these replicas reach. */
  void answer(Votes votes, EventContext context) {
    int holders = Math.max(votes.holders(), Level.QUORUM.required(places.getFirst().nodes().owners()));
    var byKey = new LinkedHashMap<Key, KeyResult>();
    keys.forEach(key -> byKey.put(key.key(), key));
    for (var job : jobs) {
      if (!job.id().awaitsBatch()) {
        continue;
      }
      if (job.id().levels.areAboveMajority() && !isMerged(job.id(), votes, context)) {
        job.id().onApplied();
        if (!pieces.isEmpty()) {
          // No further replica confirms a batch in pieces.
          job.id().missLevel(context);
        }
        continue;
      }
      var versions = new ArrayList<Outcome.Executed.Version>();
      boolean isWhole = pieces.isEmpty();
      for (var key : isWhole ? job.keys() : List.<Key>of()) {
        var result = byKey.get(key);
        boolean isWritten = job.hasWritten() && !result.writes().isEmpty();
        boolean isWanted = isWritten || job.id().request.wantsVersions();
        isWhole &= !isWanted || versions.size() < (job.hasWritten() ? MAX_WRITTEN_VERSIONS : MOST_VERSIONS);
        if (isWanted && isWhole) {
          versions.add(new Outcome.Executed.Version(key, result.version(), isWritten,
              job.id().request.wantsVersions() ? result.fingerprintAfter() : 0));
        }
      }
      job.id().answerAfter(
          job.id().levels.areAboveMajority() ? unequal(job.id(), votes, context) : Collections.emptyMap(),
          new Outcome.Executed(job.reply(), versions, isWhole, holders), job.hasWritten(), context);
    }
  }

  /** Whether the replicas of its levels have merged the writes. */
  private boolean isMerged(Execution execution, Votes votes, EventContext context) {
    if (!pieces.isEmpty()) {
      var level = execution.levels.packed();
      return places.stream().allMatch(place -> LevelCheck.isReached(level, place, votes::hasMerged, context.ring()));
    }
    return IntStream.range(0, parts.size())
        .filter(i -> parts.get(i).isWritten() && execution.levels.ofWrites().containsKey(parts.get(i).key()))
        .allMatch(i -> LevelCheck.isReached(execution.levels.ofWrites().get(parts.get(i).key()), placeOf.get(i),
            votes::hasMerged, context.ring()));
  }

  /**
   * The keys at which a replica of the level may lack earlier writes. A command may change nothing because a majority
   * has its effect already. Its reply promises that effect at the level all the same.
   */
  private Map<Key, CommitLevel> unequal(Execution execution, Votes votes, EventContext context) {
    var declared = new LinkedHashSet<>(execution.request.keys());
    var unequal = new LinkedHashMap<Key, CommitLevel>(0);
    for (int i = 0; i < parts.size(); i++) {
      var part = parts.get(i);
      var level = execution.levels.ofWrites().get(part.key());
      // A written string has replaced all that the replica may lack.
      Predicate<NodeId> isEqual = node -> (!part.isWritten() || votes.hasMerged(node))
          && (votes.isYes(node) || (part.isWritten() && part.writes().collectionType().isEmpty()));
      if (level != null && (part.isWritten() || declared.contains(part.key()))
          && !LevelCheck.isReached(level, placeOf.get(i), isEqual, context.ring())) {
        unequal.put(part.key(), level);
      }
    }
    return unequal;
  }
}
