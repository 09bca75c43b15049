package dev.torc.commands.type;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.run.OpenCollection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.resp.RespValue;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/** The members of an intersection, a union or a difference. Only a union keeps all its sets in memory. */
final class Combinations {
  private Combinations() {}

  /** The members have the scores of the first set that was read. */
  static List<KeyElement> of(SetOperation operation, List<OpenCollection> sets) {
    return switch (operation) {
      case INTERSECTION -> smallest(sets).all().stream().filter(inAll(sets)).toList();
      case DIFFERENCE -> difference(sets.getFirst(), distinct(sets.subList(1, sets.size())));
      case UNION -> {
        var members = new LinkedHashMap<Bytes, KeyElement>();
        distinct(sets).forEach(set -> set.all().forEach(member -> members.putIfAbsent(member.name(), member)));
        yield List.copyOf(members.values());
      }
    };
  }

  /** @param limit 0 for none */
  static RespValue countCommon(List<OpenCollection> sets, long limit) {
    var smallest = smallest(sets);
    var isCommon = inAll(sets);
    long wanted = limit == 0 ? Integer.MAX_VALUE : limit;
    long count = 0;
    smallest.beforeListing(wanted);
    long cursor = 0;
    long read = 0;
    do {
      var page = smallest.pass(cursor, Math.max(wanted, read));
      count += page.items().stream().filter(isCommon).count();
      read += page.items().size();
      cursor = page.next();
    } while (cursor != 0 && count < wanted);
    return RespValue.integer(Math.min(wanted, count));
  }

  private static OpenCollection smallest(List<OpenCollection> sets) {
    return Collections.min(sets, Comparator.comparingInt(OpenCollection::count));
  }

  /** For the members of the smallest set. */
  private static Predicate<KeyElement> inAll(List<OpenCollection> sets) {
    var smallest = smallest(sets).key();
    var others = distinct(sets).stream().filter(set -> !set.key().equals(smallest)).toList();
    return member -> {
      for (var set : others) {
        if (!set.has(member.name())) {
          return false;
        }
      }
      return true;
    };
  }

  /** Each further set costs its own size or that of the rest, whichever is less. */
  private static List<KeyElement> difference(OpenCollection first, Collection<OpenCollection> others) {
    var rest = new LinkedHashMap<Bytes, KeyElement>();
    first.all().forEach(member -> rest.put(member.name(), member));
    for (var set : others) {
      if (set.count() >= rest.size()) {
        rest.keySet().removeIf(set::has);
      } else if (set.exists()) {
        set.uncounted().forEach(member -> rest.remove(member.name()));
      }
    }
    return List.copyOf(rest.values());
  }

  /** A command may name one key thousands of times. */
  private static Collection<OpenCollection> distinct(List<OpenCollection> sets) {
    var byKey = new LinkedHashMap<KeyName, OpenCollection>();
    sets.forEach(set -> byKey.putIfAbsent(set.key(), set));
    return byKey.values();
  }
}
