package dev.torc.cluster.sim.oneserver;

import dev.torc.cluster.check.Call;
import dev.torc.cluster.check.Linearizability;
import dev.torc.cluster.check.Model;
import dev.torc.cluster.check.Verdict;
import dev.torc.cluster.sim.workload.RedisModel;
import dev.torc.commands.program.Program;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Searches for an order in which one Redis server gives all replies of a history. The oracle knows only what the
 * clients have sent and received. It does not know the faults, so no fault excuses anything.
 *
 * <ul>
 * <li>An exchange with a result takes effect once and as a whole, between its request and its reply.
 * <li>It follows the earlier exchanges of its connection, as far as the {@link Port} keeps their order.
 * <li>A refused exchange never takes effect.
 * <li>A write without a reply, or with {@code -UNCERTAIN}, takes effect as a whole at any later time, or never. It may
 * follow later commands of its connection, but precedes no earlier one that has a result.
 * </ul>
 */
final class OneServerOracle implements Model<Map<String, RedisModel.Held>, Exchange, String> {
  /** The error of a script names it by its SHA-1 on a real node, and by a word in the model. */
  private static final Pattern SCRIPT_NAME = Pattern.compile("script: \\w+,");

  /** @param before those of the exchange's keys that exist */
  private record Start(Exchange exchange, Map<String, RedisModel.Held> before) {}

  /** The search tries each exchange many times on the same values. */
  private final Map<Start, RedisModel.Ran> runs = new HashMap<>();

  private OneServerOracle() {}

  /** @param history all exchanges on some keys, which did not exist before */
  static Verdict<Exchange, String> judge(List<Exchange> history) {
    var calls = new ArrayList<Call<Exchange, String>>();
    for (var it : history) {
      if (it.reply().isResult()) {
        calls.add(Call.known(it.client(), it, comparable(it.reply().text()), it.sentAt(), it.answeredAt()));
      } else if (it.isOpenWrite()) {
        calls.add(Call.unknown(it.client(), it, it.sentAt()));
      }
    }
    return Linearizability.check(new OneServerOracle(), calls);
  }

  private static String comparable(String reply) {
    return SCRIPT_NAME.matcher(reply).replaceAll("script,");
  }

  @Override
  public Map<String, RedisModel.Held> initial() {
    return Map.of();
  }

  @Override
  public List<Exchange> predecessors(Exchange exchange) {
    return exchange.earlier();
  }

  @Override
  public boolean changesNothing(Exchange exchange, String reply) {
    return exchange.onlyReads() || reply.startsWith("-");
  }

  @Override
  public Optional<Map<String, RedisModel.Held>> step(Map<String, RedisModel.Held> state, Exchange exchange,
      Optional<String> reply) {
    var before = new TreeMap<>(state);
    before.keySet().retainAll(exchange.keys());
    var ran = runs.computeIfAbsent(new Start(exchange, before), OneServerOracle::run);
    if (reply.isPresent() && !reply.get().equals(ran.output())) {
      return Optional.empty();
    }
    var after = new TreeMap<>(state);
    exchange.keys().forEach(after::remove);
    after.putAll(ran.state());
    return Optional.of(after);
  }

  private static RedisModel.Ran run(Start start) {
    var ran = RedisModel.run(start.before, start.exchange.keys(), List.of(Program.of(0, start.exchange.work())), 0);
    return new RedisModel.Ran(comparable(ran.output()), ran.state());
  }
}
