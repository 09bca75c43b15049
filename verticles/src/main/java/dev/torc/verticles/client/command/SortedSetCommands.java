package dev.torc.verticles.client.command;

import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.SetScore;
import dev.torc.cluster.version.Content;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ScoreRule;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.Selection;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.request.KeyRequests;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;

/**
 * Commands on sorted sets. Each member is an element of its own, and its value is its score. So clients that change
 * different members do not conflict.
 */
final class SortedSetCommands {
  private final ElementRequests elements;
  private final MemberReads members;
  private final MixedReads sources;

  SortedSetCommands(KeyRequests requests) {
    this.elements = new ElementRequests(requests, ValueType.SORTED_SET);
    this.members = new MemberReads(elements);
    this.sources = new MixedReads(requests);
  }

  void run(SortedSetCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    if (!elements.isPossible(reply)) {
      return;
    }
    switch (command) {
      case SortedSetCommand.Score score -> scores(score.key(), score.members(), by, reply,
          scores -> reply.accept(score.reply(scores)));
      case SortedSetCommand.Range range -> members.select(range.key(), range.selection(), by, reply,
          selected -> reply.accept(range.reply(selected)));
      case SortedSetCommand.Count count -> members.count(count.key(), count.range(), by, reply,
          number -> reply.accept(RespValue.integer(number)));
      case SortedSetCommand.Rank rank -> rank(rank, by, reply);
      case SortedSetCommand.RandomMember random -> elements.sample(random.key(), random.draw(), by, reply,
          found -> reply.accept(random.reply(MemberReads.members(found), elements.random())));
      case SortedSetCommand.Card card -> elements.count(card.key(), by, reply);
      case SortedSetCommand.Scan scan -> elements.scan(scan.key(), scan.cursor(), scan.count(), by, reply,
          page -> scan.reply(MemberReads.members(page.elements()), page.cursor()));
      case SortedSetCommand.Combine combine -> sources.members(combine.keys(), by, reply,
          sets -> reply.accept(combine.reply(sets)));
      case SortedSetCommand.InterCard card -> sources.members(card.keys(), by, reply,
          sets -> reply.accept(card.reply(sets.stream().map(SortedSetCommands::names).toList())));
      case SortedSetCommand.Add add when add.rule().equals(ScoreRule.ANY) -> add(add, by, reply);
      case SortedSetCommand.Add add -> addByRule(add, by, reply);
      case SortedSetCommand.IncrBy add -> increment(add, by, reply);
      case SortedSetCommand.Rem remove -> elements.delete(remove.key(), remove.members(), by, reply);
      case SortedSetCommand.RemRange remove -> members.select(remove.key(), new Selection(remove.range(), false), by,
          reply, selected -> elements.delete(remove.key(), names(selected), by, reply));
      case SortedSetCommand.RangeStore store -> members.select(store.source(), store.selection(), by, reply,
          selected -> elements.replace(store.destination(), contents(selected), by, reply));
      case SortedSetCommand.CombineStore store -> sources.members(store.sources(), by, reply,
          sets -> elements.replace(store.destination(), contents(store.combination().of(sets)), by, reply));
      case SortedSetCommand.Pop pop -> throw new IllegalArgumentException("it is ordered: " + command);
      case SortedSetCommand.MPop pop -> throw new IllegalArgumentException("it is ordered: " + command);
      case SortedSetCommand.BlockingPop pop -> throw new IllegalArgumentException("it is ordered: " + command);
    }
  }

  private void scores(Bytes key, List<Bytes> names, ConnectionTerms by, Consumer<RespValue> reply,
      Consumer<List<OptionalDouble>> then) {
    elements.read(key, names, by, reply, found -> then.accept(found.stream().map(SortedSetCommands::score).toList()));
  }

  private void rank(SortedSetCommand.Rank rank, ConnectionTerms by, Consumer<RespValue> reply) {
    scores(rank.key(), List.of(rank.member()), by, reply, scores -> {
      if (scores.getFirst().isEmpty()) {
        reply.accept(rank.absent());
      } else {
        double score = scores.getFirst().getAsDouble();
        members.rank(rank.key(), new ScoredMember(rank.member(), score), rank.isReversed(), by, reply,
            before -> reply.accept(rank.reply(before, score)));
      }
    });
  }

  private void add(SortedSetCommand.Add add, ConnectionTerms by, Consumer<RespValue> reply) {
    var contents = contents(add.members());
    elements.write(add.key(), contents, by, reply, before -> {
      var held = new HashMap<Bytes, OptionalDouble>();
      int at = 0;
      for (var name : contents.keySet()) {
        held.put(name, score(before.get(at++)));
      }
      long changed = 0;
      for (var member : add.members()) {
        var old = held.put(member.member(), OptionalDouble.of(member.score()));
        changed += counts(add, old, old.isEmpty() || old.getAsDouble() != member.score()) ? 1 : 0;
      }
      return RespValue.integer(changed);
    });
  }

  /** The rule is about the present score, so each member is changed by a strong operation. */
  private void addByRule(SortedSetCommand.Add add, ConnectionTerms by, Consumer<RespValue> reply) {
    var changes = add.members().stream().map(it -> new ElementRequests.NamedChange(it.member(),
        new SetScore(it.score(), add.rule(), false))).toList();
    elements.changeEach(add.key(), changes, by, reply, results -> reply.accept(RespValue.integer(results.stream()
        .map(ChangeResult.Done.class::cast).filter(it -> counts(add, SetScore.old(it), it.isDone())).count())));
  }

  /** @param old the score that the member had */
  private static boolean counts(SortedSetCommand.Add add, OptionalDouble old, boolean isChanged) {
    return isChanged && (add.countsChanges() || old.isEmpty());
  }

  private void increment(SortedSetCommand.IncrBy add, ConnectionTerms by, Consumer<RespValue> reply) {
    var change = new SetScore(add.by(), add.rule(), true);
    elements.change(add.key(), add.member(), change, by, reply, result -> {
      if (result instanceof ChangeResult.Refused refused) {
        return RespValue.error(refused.error());
      }
      var old = SetScore.old((ChangeResult.Done) result);
      double score = change.after(old);
      return add.reply(add.rule().allows(old, score) ? OptionalDouble.of(score) : OptionalDouble.empty());
    });
  }

  private static OptionalDouble score(Optional<Content> member) {
    return member.isEmpty() ? OptionalDouble.empty() : OptionalDouble.of(StoredScore.read(member.get().value()));
  }

  private static List<Bytes> names(List<ScoredMember> members) {
    return members.stream().map(ScoredMember::member).toList();
  }

  /** If a member is named twice, it gets its last score. */
  private static LinkedHashMap<Bytes, Content> contents(List<ScoredMember> members) {
    var contents = new LinkedHashMap<Bytes, Content>();
    members.forEach(it -> contents.put(it.member(), Content.of(StoredScore.of(it.score()))));
    return contents;
  }
}
