package dev.torc.verticles.client.command;

import dev.torc.cluster.ring.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.PopCommands.Result;
import dev.torc.verticles.client.command.PopCommands.Wanted;
import dev.torc.verticles.client.connection.BlockedClients;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.loop.CommandScope;
import io.vertx.core.Context;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The commands of one event loop that wait for an element. Each of them tries to remove one when an element has come,
 * and once a second.
 *
 * <p>
 * A command that waits ignores a refused attempt. The nodes that it needs may come back, and the key may have another
 * type for a while, as in Redis. If an attempt may have removed an element, the command ends with that error.
 */
final class Waits {
  private static final long NO_TIMER = -1;

  private final Context context;
  private final ClientRegistry clients;
  private final BlockedClients blocked;
  private final Arrivals arrivals;

  Waits(Context context, ClientRegistry clients, Arrivals arrivals) {
    this.context = context;
    this.clients = clients;
    this.blocked = clients.blocked();
    this.arrivals = arrivals;
  }

  /**
   * The client may have left during the first attempt of its command. An element that it got later would be lost.
   *
   * @param attempt tries to remove elements of some keys
   */
  void begin(Wanted wanted, BiConsumer<List<Bytes>, Consumer<Result>> attempt, ConnectionTerms by,
      Consumer<RespValue> reply) {
    if (clients.mayWait(by.line())) {
      var wait = new Wait(wanted, attempt, by, reply);
      wait.resume(wait::begin);
    } else {
      reply.accept(wanted.nothing());
    }
  }

  /** Its steps are those of its command. After an exception, it also leaves the lines of its keys. */
  private final class Wait extends CommandScope implements BlockedClients.Command {
    private final CommandScope command = CommandScope.current();
    private final Wanted wanted;
    private final BiConsumer<List<Bytes>, Consumer<Result>> attempt;
    private final ConnectionTerms by;
    private final Consumer<RespValue> reply;
    private BlockedClients.Place place;
    private long timer = NO_TIMER;
    private boolean isTrying;
    private boolean hasEnded;
    /** The reply if the present attempt finds nothing; null if the command then waits on. */
    private RespValue last;

    private Wait(Wanted wanted, BiConsumer<List<Bytes>, Consumer<Result>> attempt, ConnectionTerms by,
        Consumer<RespValue> reply) {
      this.wanted = wanted;
      this.attempt = attempt;
      this.by = by;
      this.reply = reply;
    }

    @Override
    public void resume(Runnable step) {
      command.resume(() -> runNow(step));
    }

    @Override
    public void onFault(Throwable fault) {
      leave(Optional.empty());
      command.onFault(fault);
    }

    /** An element may have come before the other nodes knew that this client waits. So it tries once more. */
    private void begin() {
      var keys = List.copyOf(new LinkedHashSet<>(wanted.keys().stream().map(by::key).toList()));
      place = blocked.enter(by.line(), keys, this);
      arrivals.await(keys.stream().filter(blocked::isFirst).toList());
      long millis = wanted.waitMillis().orElseThrow();
      if (millis > 0) {
        timer = context.owner().setTimer(millis, fired -> end(Optional.empty()));
      }
      attempt(wanted.keys());
      // The client may have left between the steps.
      if (!clients.mayWait(by.line())) {
        end(Optional.empty());
      }
    }

    private void attempt(List<Bytes> keys) {
      isTrying = true;
      attempt.accept(keys, this::onResult);
    }

    private void onResult(Result result) {
      isTrying = false;
      if (result.reply().isPresent() && result.refused().isEmpty()) {
        finish(result.key().map(by::key), result.reply().get());
        if (result.hasMore()) {
          result.key().map(by::key).ifPresent(blocked::onElement);
        }
      } else if (last != null) {
        finish(Optional.empty(), last);
      } else {
        var again = place.onNothing();
        if (!again.isEmpty()) {
          attempt(named(again));
        }
      }
    }

    private List<Bytes> named(List<Key> keys) {
      var some = Set.copyOf(keys);
      return wanted.keys().stream().filter(name -> some.contains(by.key(name))).toList();
    }

    @Override
    public void onElements(List<Key> some) {
      context.runOnContext(nothing -> resume(() -> {
        if (!hasEnded && !isTrying) {
          attempt(named(some));
        }
      }));
    }

    /** If the command has just removed an element, that is its reply. */
    @Override
    public void end(Optional<RespValue> error) {
      context.runOnContext(nothing -> {
        last = error.orElse(wanted.nothing());
        if (!hasEnded && !isTrying) {
          finish(Optional.empty(), last);
        }
      });
    }

    private void finish(Optional<Key> taken, RespValue answer) {
      leave(taken);
      reply.accept(answer);
    }

    private void leave(Optional<Key> taken) {
      if (timer != NO_TIMER) {
        context.owner().cancelTimer(timer);
      }
      if (!hasEnded && place != null) {
        place.leave(taken);
      }
      hasEnded = true;
    }
  }
}
