package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.history.Refusal;
import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Single commands add new elements to one collection of each type, and remove acknowledged ones. In the end, an element
 * is there if its last certain command says so, and each stored count equals the number of elements.
 */
final class Elements implements Business {
  private enum Type {
    HASH("HSET $key $name 1", "HDEL $key $name", "HKEYS $key", "HLEN $key"),
    SET("SADD $key $name", "SREM $key $name", "SMEMBERS $key", "SCARD $key"),
    SORTED_SET("ZADD $key $name $name", "ZREM $key $name", "ZRANGE $key 0 -1", "ZCARD $key"),
    LIST("RPUSH $key $name", "LREM $key 1 $name", "LRANGE $key 0 -1", "LLEN $key");

    private final String add;
    private final String remove;
    private final String list;
    private final String count;

    Type(String add, String remove, String list, String count) {
      this.add = add;
      this.remove = remove;
      this.list = list;
      this.count = count;
    }

    private String[] words(String pattern, String element) {
      return pattern.replace("$key", "elements:" + this).replace("$name", element).split(" ");
    }
  }

  private record Element(Type type, String name) {}

  private final AtomicInteger names = new AtomicInteger();
  /** It lacks the elements whose last command has an unknown outcome. */
  private final Map<Element, Boolean> isPresent = new ConcurrentHashMap<>();
  private final Queue<Element> removable = new ConcurrentLinkedQueue<>();
  private final Queue<String> wrongReplies = new ConcurrentLinkedQueue<>();

  @Override
  public List<String> kinds() {
    return Stream.of(Type.values()).flatMap(type -> Stream.of(kind(type.add), kind(type.remove))).toList();
  }

  private static String kind(String pattern) {
    return pattern.split(" ")[0];
  }

  @Override
  public void step(Caller caller, Random random) {
    var old = random.nextInt(5) < 2 ? removable.poll() : null;
    boolean adds = old == null;
    var element = adds
        ? new Element(Type.values()[random.nextInt(Type.values().length)], Integer.toString(names.incrementAndGet()))
        : old;
    var pattern = adds ? element.type.add : element.type.remove;
    var reply = caller.call(kind(pattern), element.type.words(pattern, element.name));
    if (!(reply instanceof ErrorReply error)) {
      onAcknowledged(element, adds, (Long) reply);
    } else if (Refusal.isSure(error.text(), "TRYAGAIN")) {
      isPresent.put(element, !adds);
    } else {
      isPresent.remove(element);
    }
  }

  private void onAcknowledged(Element element, boolean adds, long reply) {
    isPresent.put(element, adds);
    if (adds) {
      removable.add(element);
    }
    if (adds && element.type == Type.LIST ? reply < 1 : reply != 1) {
      wrongReplies.add((adds ? "added " : "removed ") + element + ": " + reply);
    }
  }

  @Override
  public void assertKept(IntFunction<RespSocket> connect) {
    assertThat(wrongReplies).isEmpty();
    for (var type : Type.values()) {
      var found = List.<Object>copyOf((List<?>) Caller.insist(connect, type.words(type.list, "")));
      assertThat(found).as(type.list).doesNotHaveDuplicates()
          .hasSize(Math.toIntExact((Long) Caller.insist(connect, type.words(type.count, ""))));
      assertThat(isPresent.entrySet().stream().filter(entry -> entry.getKey().type == type)
          .filter(entry -> entry.getValue() != found.contains(entry.getKey().name)))
          .as("elements, and whether they should be there").isEmpty();
    }
  }
}
