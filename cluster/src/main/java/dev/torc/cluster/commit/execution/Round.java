package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.Piece;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.commands.keyspace.Unavailable;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Requests that an executor runs one after the other. It is made on the event loop, runs on the executor's thread, and
 * is then read on the event loop again.
 *
 * <p>
 * Requests that touch a common key form a {@link Group}, which is committed as a whole. Keys of the own store are read
 * when they are needed. Any other key is taken for absent until it is fetched, and its group runs again then.
 *
 * @param <J> identifies a request
 */
public final class Round<J> implements Effect.Execute {
  /** After so many bytes of writes and replies, the other requests are left to the next round. */
  private static final long ENOUGH_BYTES = 1 << 20;

  /** A run that lacks more ends, because a wrong guess could cause an endless loop. */
  private static final int MOST_NEEDS = 20_000;
  private static final int MOST_NEEDS_ASIDE = 400_000;
  private static final long MAX_LACKED_NAME_BYTES = 16 << 20;
  /** So many of the declared keys are loaded beside the round. */
  private static final int MOST_LOADED = 256;

  /**
   * @param keys those that the request declares, or has touched before
   * @param first the key that is in its batch if its reply is kept
   * @param isKept whether the reply is kept even if the request writes nothing
   * @param guesses whether further keys of other nodes count as absent, and are not fetched
   * @param readyMillis the wall time at which it arrived or last waited for other requests
   */
  public record Job<J>(J id, Work work, List<Key> keys, Key first, boolean isKept, long mostBytes, Fetched fetched,
      boolean guesses, long readyMillis) {}

  /** @param keys that it has touched */
  public record Done<J>(J id, Bytes reply, boolean hasWritten, List<Key> keys, boolean callsScripts) {}

  /**
   * @param needs if there are any, the run does not count
   * @param torn keys that have changed while they were read. If there are any, the run does not count
   * @param overlong the last request, if it needs another {@link Lane}. Its writes are taken back
   * @param packed in place of the keys, if the batch is large
   */
  public record Group<J>(List<Done<J>> jobs, List<KeyResult> keys, List<Need> needs, List<Key> torn, List<J> overlong,
      Packed packed) {
    public boolean counts() {
      return needs.isEmpty() && torn.isEmpty() && overlong.isEmpty();
    }

    /** The requests before the overlong one. Their keys still include those that it has read. */
    public Group<J> withoutOverlong() {
      return new Group<>(jobs.subList(0, jobs.size() - 1), keys, needs, torn, List.of(), packed);
    }
  }

  /**
   * @param places of the keys in the pieces, each once
   * @param quorums one of these places for each list of replicas
   * @param latestHlc in the versions of these keys
   */
  public record Packed(List<Piece> pieces, List<Place> places, List<Place> quorums, long latestHlc) {
    static final Packed NONE = new Packed(List.of(), List.of(), List.of(), 0);
  }

  /**
   * @param leastHlc all dots are above it
   * @param rankLagMillis how far the rank of a value may be behind its dot
   * @param isLocal whether the own store is asked for a key. The executor's thread calls it
   * @param keepsDots whether the values of a key keep their dots if their expiry changes. The same thread calls it
   */
  public record Setting(long nowMillis, long leastHlc, long rankLagMillis, Predicate<Key> isLocal,
      Predicate<Key> keepsDots) {
    /** For a cluster of the present format, without counters that merge. */
    public Setting(long nowMillis, long leastHlc, long rankLagMillis, Predicate<Key> isLocal) {
      this(nowMillis, leastHlc, rankLagMillis, isLocal, key -> true);
    }
  }

  private final List<Job<J>> jobs;
  private final Setting setting;
  private final Lane lane;
  private final CopyCache cache;
  private final List<CopyCache.Change> changes;
  private final List<Done<J>> done = new ArrayList<>();

  /** For each request that has run: an earlier one of its group, or itself. */
  private final int[] joined;
  private final Map<Integer, List<Need>> needs = new TreeMap<>();
  private final Map<Integer, List<Key>> torn = new TreeMap<>();
  private final Set<Integer> overlong = new TreeSet<>();
  private List<Group<J>> groups = List.of();
  private Supplier<Spool.Space> spoolSpace;
  /** Null unless the round has spilled. */
  private Spool spool;
  /** Null unless the round runs aside. */
  private BitSet killed;
  /** Null unless the round runs a script aside. */
  private LongConsumer onAdmitted;
  /** The time of the setting, plus the wait for other long scripts. */
  private long nowMillis;

  public Round(List<Job<J>> jobs, Setting setting, CopyCache cache) {
    this(jobs, setting, cache, Lane.UNLIMITED);
  }

  /** @param jobs only one if the lane has pieces */
  public Round(List<Job<J>> jobs, Setting setting, CopyCache cache, Lane lane) {
    this.lane = lane;
    this.jobs = jobs;
    this.setting = setting;
    this.nowMillis = setting.nowMillis;
    this.cache = cache;
    this.changes = cache.takeChanges();
    this.joined = new int[jobs.size()];
  }

  /**
   * @param store answers a look at the own store. It has all writes whose {@link BatchStep.End} was sent to it. If the
   *   key {@link #isRemote}, a replica answers
   * @param isCold whether a look at the key would wait for a slow disk. A request that declares it leaves the round
   * @param isOver whether the time of the lane has passed
   */
  public void run(Interpreter interpreter, Function<StoreStep.Look, StoreAnswer> store, Predicate<Key> isCold,
      BooleanSupplier isOver) {
    spoolSpace = interpreter::spoolSpace;
    if (onAdmitted == null) {
      runJobs(interpreter, store, isCold, isOver);
      return;
    }
    interpreter.admitLongScript((admitted, waitedMillis) -> {
      if (waitedMillis > 0) {
        nowMillis += waitedMillis;
        onAdmitted.accept(nowMillis);
      }
      runJobs(admitted, store, isCold, isOver);
    });
  }

  /**
   * The round waits for the long scripts of the whole node. Expiries count from the end of that wait.
   *
   * @param afterWait gets that wall time, on the thread of the round
   */
  public Round<J> asLongScript(LongConsumer afterWait) {
    onAdmitted = afterWait;
    return this;
  }

  private void runJobs(Interpreter interpreter, Function<StoreStep.Look, StoreAnswer> store, Predicate<Key> isCold,
      BooleanSupplier isOver) {
    cache.apply(changes);
    var reads = new StoreReads(store, isOver);
    var keyspace = new BatchKeyspace(reads, nowMillis, setting.leastHlc, 0);
    keyspace.killed = killed;
    keyspace.keepsDots = setting.keepsDots;
    long bytes = 0;
    while (done.size() < jobs.size()
        && (done.isEmpty() || (overlong.isEmpty() && bytes < ENOUGH_BYTES && !isOver.getAsBoolean()))) {
      int number = done.size();
      var job = jobs.get(number);
      joined[number] = number;
      keyspace.begin(number, earlier -> join(number, earlier));
      reads.begin(job.fetched);
      var reply = awaitsDisk(job, isCold, reads) ? Bytes.EMPTY : run(job, interpreter, keyspace, reads);
      var keys = new ArrayList<Key>(keyspace.touched().size());
      keyspace.touched().forEach(state -> keys.add(state.copy.key));
      done.add(new Done<>(job.id, reply, keyspace.hasWritten(), keys, keyspace.callsScripts()));
      bytes += keyspace.writtenBytes() + reply.size();
    }
    groups = lane.pieces().isPresent() && keyspace.isLarge()
        ? List.of(packed(keyspace, lane.pieces().get()))
        : groups(keyspace);
  }

  /** @param programs those of the only request that were killed. The run adds to them */
  public Round<J> withKilled(BitSet programs) {
    killed = programs;
    return this;
  }

  private boolean awaitsDisk(Job<J> job, Predicate<Key> isCold, StoreReads reads) {
    for (int i = 0; i < Math.min(job.keys.size(), MOST_LOADED) && !lane.isAside(); i++) {
      var key = job.keys.get(i);
      if (isCold.test(key) && !job.fetched.isLoaded(key) && setting.isLocal.test(key)) {
        reads.note(new Need.Load(key));
      }
    }
    return needs.containsKey(done.size());
  }

  private Bytes run(Job<J> job, Interpreter interpreter, BatchKeyspace keyspace, StoreReads reads) {
    try {
      if (lacksDeclaredKeys(job, keyspace)) {
        return Bytes.EMPTY;
      }
      reads.guesses = job.guesses;
      keyspace.readyMillis = nowMillis > setting.nowMillis ? nowMillis : job.readyMillis;
      var reply = switch (job.work) {
        case Work.Program it when it.equals(Work.NOTHING) -> Bytes.EMPTY;
        case Work.Program it -> interpreter.run(it.encoded(), keyspace, nowMillis, job.mostBytes);
        case Work.Publish it -> RecordReply.of(it, job.first, keyspace, nowMillis);
        case Work.OnRecord it -> RecordReply.of(it, job.first, keyspace, nowMillis);
      };
      if (job.isKept || keyspace.hasWritten()) {
        keyspace.state(job.first);
      }
      return reply;
    } catch (RuntimeException ended) {
      // After a guess, the keyspace may contradict itself.
      if (!isTainted(done.size())) {
        throw ended;
      }
      keyspace.rollBack(0);
      return Bytes.EMPTY;
    }
  }

  /** A run without these keys would be wasted. */
  private boolean lacksDeclaredKeys(Job<J> job, BatchKeyspace keyspace) {
    for (var key : job.keys) {
      if (!isReadAtOnce(key) && !job.fetched.copies().containsKey(key) && cache.find(key) == null) {
        keyspace.state(key);
      }
    }
    return needs.containsKey(done.size());
  }

  private boolean isReadAtOnce(Key key) {
    return lane.awaitsReplicas() || setting.isLocal.test(key);
  }

  /** Whether another node must answer a look of this round. */
  public boolean isRemote(Key key) {
    return lane.awaitsReplicas() && !setting.isLocal.test(key);
  }

  private boolean isTainted(int number) {
    return Stream.of(needs.keySet(), torn.keySet(), overlong).flatMap(Set::stream)
        .anyMatch(other -> first(other) == first(number));
  }

  public Lane lane() {
    return lane;
  }

  /** When its run must end. Spilled writes take as long again to reach the replicas. */
  public long maxMillis() {
    return spool == null ? lane.mostMillis() : lane.mostMillis() / 2;
  }

  /** Present if its only request has spilled. The caller must release it, whatever has become of the run. */
  public Optional<Spool> spool() {
    return Optional.ofNullable(spool);
  }

  /** The groups, in the order of their first requests. */
  public List<Group<J>> groups() {
    return groups;
  }

  /** The requests that have not run. */
  public List<J> left() {
    return done.size() == jobs.size() ? List.of() : all().subList(done.size(), jobs.size());
  }

  public List<J> all() {
    return jobs.stream().map(Job::id).toList();
  }

  private void join(int one, int other) {
    int mine = first(one);
    int theirs = first(other);
    joined[Math.max(mine, theirs)] = Math.min(mine, theirs);
  }

  private int first(int number) {
    int first = number;
    while (joined[first] != first) {
      first = joined[first];
    }
    return first;
  }

  private List<Group<J>> groups(BatchKeyspace keyspace) {
    var all = new ArrayList<Group<J>>();
    var ofJob = new ArrayList<Group<J>>(done.size());
    for (int i = 0; i < done.size(); i++) {
      if (first(i) == i) {
        all.add(new Group<>(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(0), new ArrayList<>(0),
            new ArrayList<>(0), Packed.NONE));
      }
      var group = first(i) == i ? all.getLast() : ofJob.get(first(i));
      ofJob.add(group);
      group.jobs.add(done.get(i));
    }
    needs.forEach((number, lacked) -> ofJob.get(number).needs.addAll(Need.together(lacked)));
    torn.forEach((number, keys) -> ofJob.get(number).torn.addAll(keys));
    overlong.forEach(number -> ofJob.get(number).overlong.add(jobs.get(number).id));
    keyspace.states().forEach(state -> ofJob.get(state.lastUser).keys.add(state.result(setting.rankLagMillis)));
    return all;
  }

  /** Each key frees its memory when it is packed. */
  private Group<J> packed(BatchKeyspace keyspace, PieceWriter pieces) {
    if (isTainted(0)) {
      return new Group<>(done, List.of(), Need.together(needs.getOrDefault(0, List.of())),
          torn.getOrDefault(0, List.of()),
          overlong.isEmpty() ? List.of() : all(), Packed.NONE);
    }
    // This drops the references of the savepoints.
    keyspace.begin(1, earlier -> {});
    for (var states = keyspace.states().iterator(); states.hasNext(); states.remove()) {
      var state = states.next();
      var result = state.result(setting.rankLagMillis);
      pieces.add(result);
      state.spilled().ifPresent(spilled -> pieces.addSpilled(result, spilled));
    }
    return new Group<>(done, List.of(), List.of(), List.of(), List.of(), pieces.finish());
  }

  /** Reads from the own store, or from what was fetched. */
  private final class StoreReads implements Reads {
    private final LocalCopies local;
    private final BooleanSupplier isOver;
    private Fetched fetched;
    private boolean guesses;
    private long lackedNameBytes;

    private LackedValues values;

    private StoreReads(Function<StoreStep.Look, StoreAnswer> store, BooleanSupplier isOver) {
      this.local = new LocalCopies(store, () -> checkpoint(true));
      this.isOver = isOver;
    }

    private void begin(Fetched next) {
      fetched = next;
      guesses = false;
      lackedNameBytes = 0;
      values = new LackedValues(next.copies().values(), this::note);
      next.takeIn(cache::findToGrow,
          (key, seen) -> new KeyCopy(key, KeyCopy.Origin.REMOTE, seen.record(), seen.summary()))
          .forEach(this::noteTorn);
      cache.onGrown();
    }

    @Override
    public Lane lane() {
      return lane;
    }

    @Override
    public Spool spool() {
      spool = spool == null ? new Spool(spoolSpace.get()) : spool;
      return spool;
    }

    @Override
    public void checkpoint(boolean isLong) {
      if (lane.isAside() ? isOver.getAsBoolean() : isLong) {
        overlong.add(done.size());
        throw new Unavailable();
      }
    }

    @Override
    public KeyCopy copy(Key key) {
      var copy = find(key);
      if (lane.pieces().isPresent() && lane.pieces().get().contradicts(copy)) {
        throw onTorn(key);
      }
      return copy;
    }

    private KeyCopy find(Key key) {
      var known = fetched.copies().get(key);
      known = known == null && isReadAtOnce(key) ? local.copy(key).orElse(null) : known;
      known = known == null ? cache.find(key) : known;
      if (known == null && guesses && !setting.isLocal.test(key)) {
        return new KeyCopy(key, KeyCopy.Origin.REMOTE, StoredRecord.EMPTY, Summary.NONE);
      }
      if (known == null) {
        note(new Need.Look(key, Selected.NONE, 0));
        return new KeyCopy(key, KeyCopy.Origin.GUESS, StoredRecord.EMPTY, Summary.NONE);
      }
      return known;
    }

    @Override
    public Optional<StoreAnswer.Seen> look(KeyCopy copy, Selected selected) {
      if (copy.origin != KeyCopy.Origin.LOCAL) {
        note(new Need.Look(copy.key, selected, copy.pagesBefore(selected)));
        return Optional.empty();
      }
      return Optional.of(local.part(copy, selected).orElseThrow(() -> onTorn(copy.key)));
    }

    @Override
    public Optional<StoredRecord> whole(KeyCopy copy, Bytes id, int bytes) {
      return copy.origin == KeyCopy.Origin.LOCAL
          ? Optional.of(local.whole(copy, id).orElseThrow(() -> onTorn(copy.key)))
          : values.whole(copy, id, bytes);
    }

    @Override
    public ValueBlocks blocks() {
      return cache.blocks();
    }

    @Override
    public boolean hasGuessed() {
      return isTainted(done.size());
    }

    @Override
    public Unavailable onTorn(Key key) {
      noteTorn(key);
      return new Unavailable();
    }

    @Override
    public Unavailable lack(Need need) {
      note(need);
      return new Unavailable();
    }

    @Override
    public Fetched fetched() {
      return fetched;
    }

    private void note(Need need) {
      var lacked = needs.computeIfAbsent(done.size(), number -> new ArrayList<>());
      lacked.add(need);
      // The id of an omitted value belongs to its outline.
      lackedNameBytes += need instanceof Need.Look look && !look.isOfValues() ? KeyCopy.nameBytes(look.selected()) : 0;
      if (lacked.size() > (lane.isAside() ? MOST_NEEDS_ASIDE : MOST_NEEDS) || lackedNameBytes > MAX_LACKED_NAME_BYTES) {
        throw new Unavailable();
      }
    }

    private void noteTorn(Key key) {
      torn.computeIfAbsent(done.size(), number -> new ArrayList<>()).add(key);
    }
  }
}
