package dev.torc.compat.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.resp.KvReply;
import dev.torc.compat.resp.RespSocket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The siblings that some keys and fields must have. Redis gets the value that each of them shows. */
final class SiblingModel {
  private static final String DELETION = "(deleted)";
  private static final String EXPIRING = " for a while";

  /** The latest sibling comes first. */
  private final Map<ModelKey, List<String>> siblings = new LinkedHashMap<>();
  private final RespSocket redis;
  private final Random random;
  private int values;

  /** @param field empty for the value of the key */
  private record ModelKey(int database, String key, String field) {
    private String[] command(String name, List<String> value, String... options) {
      return Stream.of(List.of(name, key), value, field.isEmpty() ? List.<String>of() : List.of("FIELD", field),
          List.of(options)).flatMap(List::stream).toArray(String[]::new);
    }
  }

  SiblingModel(RespSocket redis, List<String> prefixes, long seed) {
    this.redis = redis;
    this.random = new Random(seed);
    for (var prefix : prefixes) {
      for (int i = 0; i < 6; i++) {
        siblings.put(new ModelKey(i % 2, prefix + (i < 4 ? "cart" + i : "carts"), i < 4 ? "" : "a"), new ArrayList<>());
      }
    }
  }

  /** Each key gets some writes. One of a prefix then has several values, and one has a value below a deletion. */
  void writeRandomly(RespSocket torc, Predicate<String> isWritable) {
    siblings.keySet().stream().filter(target -> isWritable.test(target.key)).forEach(target -> at(target, torc, () -> {
      for (int i = random.nextInt(4); i > 0; i--) {
        switch (random.nextInt(5)) {
          case 0 -> write(torc, target, true, false);
          case 1 -> write(torc, target, random.nextBoolean(), target.field.isEmpty());
          default -> write(torc, target, false, false);
        }
      }
      if (target.key.matches(".*cart[01s]")) {
        write(torc, target, false, false);
        write(torc, target, false, target.key.endsWith("1"));
      }
    }));
  }

  /** A write that supersedes nothing shows each sibling that has come back. */
  void writeToEach(RespSocket torc) {
    siblings.keySet().forEach(target -> at(target, torc, () -> write(torc, target, false, false)));
  }

  private void write(RespSocket torc, ModelKey target, boolean supersedes, boolean deletes) {
    var context = supersedes ? KvReply.call(torc, target.command("KV.GET", List.of())).context() : "";
    var value = deletes ? DELETION : "v" + values++ + (random.nextInt(3) == 0 ? EXPIRING : "");
    var options = value.endsWith(EXPIRING)
        ? new String[] {"CONTEXT", context, "PXAT", SampleData.LATE}
        : new String[] {"CONTEXT", context};
    KvReply.call(torc, target.command(deletes ? "KV.DEL" : "KV.SET", deletes ? List.of() : List.of(value), options));
    if (supersedes) {
      siblings.get(target).clear();
    }
    siblings.get(target).addFirst(value);
    if (deletes) {
      redis.call("DEL", target.key);
    } else if (target.field.isEmpty()) {
      redis.call("SET", target.key, value);
    } else {
      redis.call("HSET", target.key, target.field, value);
    }
    if (value.endsWith(EXPIRING)) {
      redis.call((target.field.isEmpty() ? "PEXPIREAT %s %s" : "HPEXPIREAT %s %s FIELDS 1 " + target.field)
          .formatted(target.key, SampleData.LATE).split(" ", -1));
    }
  }

  private void at(ModelKey target, RespSocket torc, Runnable step) {
    Stream.of(torc, redis).forEach(server -> server.call("SELECT", "" + target.database));
    step.run();
    Stream.of(torc, redis).forEach(server -> server.call("SELECT", "0"));
  }

  /** The values that Redis does not have. */
  long hiddenValues() {
    return siblings.values().stream().flatMap(all -> all.stream().skip(1)).filter(it -> !it.equals(DELETION)).count();
  }

  /** As after a way through Redis. */
  void dropHidden() {
    siblings.values().forEach(all -> all.subList(Math.min(1, all.size()), all.size()).clear());
  }

  void forget(Predicate<String> isLost) {
    siblings.forEach((target, all) -> all.removeIf(value -> isLost.test(target.key)));
  }

  List<String> keys() {
    return siblings.keySet().stream().map(ModelKey::key).distinct().toList();
  }

  /** The model keeps its siblings. */
  void deleteIn(RespSocket torc) {
    siblings.keySet().forEach(target -> at(target, torc, () -> KvReply.call(torc, "KV.DEL", target.key)));
  }

  void assertIsIn(RespSocket torc, String step) {
    siblings.forEach((target, expected) -> at(target, torc, () -> {
      var found = (List<?>) KvReply.call(torc, target.command("KV.GET", List.of())).fields().get("siblings");
      var described = found.stream().map(KvReply::of).map(SiblingModel::described).toList();
      assertThat(essence(target, described)).as("the siblings of %s %s", target, step)
          .isEqualTo(essence(target, expected));
    }));
  }

  private static String described(KvReply sibling) {
    if (sibling.value() == null) {
      return DELETION;
    }
    boolean expires = !sibling.fields().get("ttl").equals(-1L);
    return sibling.value() + (expires == sibling.value().endsWith(EXPIRING) ? "" : ", with another expiry");
  }

  /** A deletion below all values says nothing, and may be reaped. A deletion of a field hides no value. */
  private static List<String> essence(ModelKey target, List<String> all) {
    var kept = new ArrayList<>(all);
    kept.removeIf(value -> !target.field.isEmpty() && value.equals(DELETION));
    while (!kept.isEmpty() && kept.getLast().equals(DELETION)) {
      kept.removeLast();
    }
    return kept;
  }
}
