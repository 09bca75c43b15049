package dev.torc.commands.type;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.OpenCollection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.MemberRange;
import dev.torc.protocol.collection.ScoredCombination;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/** Commands on sorted sets. */
public record SortedSets(CommandRun run) {
  public RespValue execute(SortedSetCommand command) {
    return switch (command) {
      case SortedSetCommand.Score query -> {
        var set = view(query.key());
        yield query.reply(query.members().stream().map(member -> score(set, member)).toList());
      }
      case SortedSetCommand.Range range -> range.reply(scored(ranges(range.key()).select(range.selection())));
      case SortedSetCommand.Count count -> RespValue.integer(ranges(count.key()).count(count.range()));
      case SortedSetCommand.Rank rank -> rank(rank);
      case SortedSetCommand.RandomMember random -> random(random);
      case SortedSetCommand.Card card -> RespValue.integer(view(card.key()).count());
      case SortedSetCommand.Scan scan -> {
        var page = view(scan.key()).scan(scan.cursor(), scan.count());
        yield scan.reply(scored(page.items()), page.next());
      }
      case SortedSetCommand.Combine combine ->
        SortedSetCommand.members(combined(combine.combination(), combine.keys()), combine.withScores());
      case SortedSetCommand.InterCard card -> Combinations.countCommon(sources(card.keys()), card.limit());
      case SortedSetCommand.Add add -> add(add);
      case SortedSetCommand.IncrBy add -> increment(add);
      case SortedSetCommand.Rem rem -> RespValue.integer(open(rem.key()).removeAll(rem.members(), "zrem"));
      case SortedSetCommand.RemRange rem -> removeRange(rem);
      case SortedSetCommand.RangeStore store -> run.store(store.destination(), ValueType.SORTED_SET,
          ranges(store.source()).select(store.selection()), "zrangestore");
      case SortedSetCommand.CombineStore store -> run.store(store.destination(), ValueType.SORTED_SET,
          combined(store.combination(), store.sources()).stream().map(KeyElement::scored).toList(),
          "z" + Sets.storeEvent(store.combination().operation()));
      case SortedSetCommand.Pop pop -> pop.reply(pop(pop.key(), pop.end(), pop.count().orElse(1)));
      case SortedSetCommand.MPop pop -> firstExisting(pop.keys())
          .map(key -> pop.reply(key, pop(key, pop.end(), pop.count()))).orElse(SortedSetCommand.MPop.NOTHING);
      case SortedSetCommand.BlockingPop pop -> firstExisting(pop.keys())
          .map(key -> pop.reply(key, pop(key, pop.end(), 1).getFirst())).orElse(SortedSetCommand.BlockingPop.NOTHING);
    };
  }

  private OpenCollection view(Bytes key) {
    return run.view(key, ValueType.SORTED_SET);
  }

  private OpenCollection open(Bytes key) {
    return run.open(key, ValueType.SORTED_SET);
  }

  private ScoreRanges ranges(Bytes key) {
    return new ScoreRanges(run, view(key));
  }

  private static List<ScoredMember> scored(List<KeyElement> elements) {
    return elements.stream().map(KeyElement::asScored).toList();
  }

  private static OptionalDouble score(OpenCollection set, Bytes member) {
    var found = set.find(member);
    return found.isPresent() ? OptionalDouble.of(found.get().asScored().score()) : OptionalDouble.empty();
  }

  private RespValue rank(SortedSetCommand.Rank rank) {
    var set = view(rank.key());
    return set.find(rank.member()).map(member -> {
      int before = rank.isReversed()
          ? set.countBetween(member.position().next(), SortPosition.END)
          : set.countBetween(SortPosition.FIRST, member.position());
      return rank.reply(before, member.asScored().score());
    }).orElse(rank.absent());
  }

  private RespValue random(SortedSetCommand.RandomMember random) {
    var drawn = scored(view(random.key()).draw(random.draw().orElse(new Draw(1))));
    return random.draw().isPresent()
        ? SortedSetCommand.members(drawn, random.withScores())
        : random.reply(drawn, run.input().random());
  }

  // ---- several keys

  /** A source may be a plain set. */
  private List<OpenCollection> sources(List<Bytes> keys) {
    return keys.stream().map(run::key).map(key -> {
      var root = run.read(key);
      boolean isPlain = root.isPresent() && root.get().type() == ValueType.SET;
      return run.collection(key, root, isPlain ? ValueType.SET : ValueType.SORTED_SET);
    }).toList();
  }

  private List<ScoredMember> combined(ScoredCombination combination, List<Bytes> keys) {
    var sets = sources(keys);
    return switch (combination.operation()) {
      case UNION -> combination.of(sets.stream().map(set -> scored(set.all())).toList());
      case DIFFERENCE -> scored(Combinations.of(SetOperation.DIFFERENCE, sets)).stream().sorted().toList();
      case INTERSECTION -> intersection(combination, sets);
    };
  }

  /** Reads only the common members of the larger sets. Their scores are combined in the order of the sets' sizes. */
  private List<ScoredMember> intersection(ScoredCombination combination, List<OpenCollection> sets) {
    var common = Sets.names(Combinations.of(SetOperation.INTERSECTION, sets));
    var bySize = IntStream.range(0, sets.size()).boxed().sorted(Comparator.comparingInt(i -> sets.get(i).count()))
        .toList();
    var weights = combination.weights().isEmpty()
        ? combination.weights()
        : bySize.stream().map(combination.weights()::get).toList();
    var parts = bySize.stream().map(sets::get)
        .map(set -> common.stream().map(name -> run.counted(set.find(name).orElseThrow()).asScored()).toList())
        .toList();
    return new ScoredCombination(SetOperation.INTERSECTION, weights, combination.aggregate()).of(parts);
  }

  // ---- writes

  private RespValue add(SortedSetCommand.Add add) {
    var set = open(add.key());
    int added = 0;
    int changed = 0;
    for (var member : add.members()) {
      var old = score(set, member.member());
      if (add.rule().allows(old, member.score()) && isOther(old, member.score())) {
        set.put(KeyElement.scored(member));
        added += old.isEmpty() ? 1 : 0;
        changed++;
      }
    }
    if (changed > 0) {
      set.emit("zadd");
    }
    return RespValue.integer(add.countsChanges() ? changed : added);
  }

  private static boolean isOther(OptionalDouble old, double score) {
    return old.isEmpty() || old.getAsDouble() != score;
  }

  private RespValue increment(SortedSetCommand.IncrBy add) {
    var set = open(add.key());
    var old = score(set, add.member());
    double sum = old.orElse(0) + add.by();
    CommandError.unless(!Double.isNaN(sum) || add.rule().nx(), Errors.SCORE_NOT_A_NUMBER);
    if (!add.rule().allows(old, sum)) {
      return add.reply(OptionalDouble.empty());
    }
    if (isOther(old, sum)) {
      set.put(KeyElement.scored(new ScoredMember(add.member(), sum)));
      set.emit("zincr");
    }
    return add.reply(OptionalDouble.of(sum));
  }

  private RespValue removeRange(SortedSetCommand.RemRange rem) {
    return RespValue.integer(new ScoreRanges(run, open(rem.key())).remove(rem.range(), switch (rem.range()) {
      case MemberRange.ByIndex ranks -> "zremrangebyrank";
      case MemberRange.ByScore scores -> "zremrangebyscore";
      case MemberRange.ByLex names -> "zremrangebylex";
    }));
  }

  private Optional<Bytes> firstExisting(List<Bytes> keys) {
    return run.firstExisting(keys, ValueType.SORTED_SET);
  }

  private List<ScoredMember> pop(Bytes key, SortedSetCommand.End end, long count) {
    var set = open(key);
    boolean isMax = end == SortedSetCommand.End.MAX;
    var members = set.atEnd(isMax, count);
    set.removeFound(members, isMax ? "zpopmax" : "zpopmin");
    return scored(members);
  }
}
