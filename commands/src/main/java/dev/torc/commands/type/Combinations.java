package dev.torc.commands.type;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.run.OpenCollection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.resp.RespValue;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/** The members of an intersection, a union or a difference. Only a union reads all its sets. */
final class Combinations {
  private Combinations() {}

  /** The members have the scores of the first set that was read. */
  static List<KeyElement> of(SetOperation operation, List<OpenCollection> sets) {
    return switch (operation) {
      case INTERSECTION -> smallest(sets).all().stream().filter(member -> isInAll(member, sets)).toList();
      case DIFFERENCE -> sets.getFirst().all().stream()
          .filter(member -> sets.stream().skip(1).noneMatch(set -> set.has(member.name()))).toList();
      case UNION -> {
        var members = new LinkedHashMap<Bytes, KeyElement>();
        sets.forEach(set -> set.all().forEach(member -> members.putIfAbsent(member.name(), member)));
        yield List.copyOf(members.values());
      }
    };
  }

  /** @param limit 0 for none */
  static RespValue countCommon(List<OpenCollection> sets, long limit) {
    var smallest = smallest(sets);
    long wanted = limit == 0 ? Integer.MAX_VALUE : limit;
    long count = 0;
    long cursor = 0;
    long read = 0;
    do {
      var page = smallest.pass(cursor, Math.max(wanted, read));
      count += page.items().stream().filter(member -> isInAll(member, sets)).count();
      read += page.items().size();
      cursor = page.next();
    } while (cursor != 0 && count < wanted);
    return RespValue.integer(Math.min(wanted, count));
  }

  private static OpenCollection smallest(List<OpenCollection> sets) {
    return Collections.min(sets, Comparator.comparingInt(OpenCollection::count));
  }

  private static boolean isInAll(KeyElement member, List<OpenCollection> sets) {
    return sets.stream().allMatch(set -> set.has(member.name()));
  }
}
