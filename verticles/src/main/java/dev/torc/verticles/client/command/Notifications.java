package dev.torc.verticles.client.command;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.path.port.EntryDelivery;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.port.Precedence;
import dev.torc.cluster.pubsub.broadcast.Announcement;
import dev.torc.cluster.pubsub.broadcast.Reception;
import dev.torc.cluster.pubsub.notification.ChangedKeys;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.commands.program.ProgramResult;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Lookups;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.connection.Monitors;
import dev.torc.verticles.client.meter.CommandMeters;
import dev.torc.verticles.gossip.SharedView;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Passes events of keys to the clients of all nodes, if {@code notify-keyspace-events} wants their class, and to
 * {@link Arrivals}. Any thread may use it.
 */
public final class Notifications implements KeyEvents {
  private final SharedView shared;
  private final BroadcastShell broadcast;
  private final CommandMeters meters;
  private final Monitors monitors;
  private final Supplier<Moment> clock;
  private final Arrivals arrivals;
  private final Invalidations invalidations;

  public Notifications(SharedView shared, ClientRegistry clients, Arrivals arrivals, Invalidations invalidations,
      BroadcastShell broadcast, CommandMeters meters, Supplier<Moment> clock) {
    this.clock = clock;
    this.invalidations = invalidations;
    this.arrivals = arrivals;
    this.shared = shared;
    this.broadcast = broadcast;
    this.meters = meters;
    this.monitors = clients.monitors();
  }

  public BroadcastShell broadcast() {
    return broadcast;
  }

  /** The clients that wait for elements. */
  public Arrivals arrivals() {
    return arrivals;
  }

  @Override
  public boolean isOn() { return classes().isOn() || arrivals.areAwaited(); }

  @Override
  public void onAwaited(List<Key> keys) {
    arrivals.await(keys);
  }

  @Override
  public void onOvertaken(Precedence precedence) {
    arrivals.announce(precedence);
  }

  @Override
  public void onFollowed(List<Key> streams, long reader) {
    arrivals.follow(streams, reader);
  }

  @Override
  public void onEntries(EntryDelivery delivery) {
    arrivals.send(delivery);
  }

  @Override
  public boolean isMonitored() { return !monitors.isEmpty(); }

  @Override
  public void onCalled(ProgramResult.Called call) {
    monitors.show(call.database(), "lua", call.command());
  }

  /** The clients that cache keys. */
  public Invalidations invalidations() {
    return invalidations;
  }

  @Override
  public boolean isTracked() { return invalidations.isOn(); }

  @Override
  public void onChanged(ChangedKeys keys, long client) {
    invalidations.onChanged(keys, client);
  }

  @Override
  public void onUncertain() {
    invalidations.onUncertain();
  }

  /** Whether the store has to report the strings that expire. */
  public boolean wantsExpired() {
    return invalidations.isOn() || classes().sends(KeyEvent.Kind.EXPIRED.letter());
  }

  /** This replica reports that a string has expired. The others need the event too, or they report it again. */
  public void onExpired(KeyEvent event) {
    invalidations.onChanged(ChangedKeys.of(event.key()), KeyEvents.NO_CLIENT);
    broadcast.send(event.asMessage(wallMillis()));
  }

  private EventClasses classes() {
    return shared.current().policies().events();
  }

  @Override
  public void send(KeyEvent event) {
    if (KeyspaceEvent.addsElements(event.kind().word())) {
      arrivals.onAdded(event.key());
    }
    if (classes().sends(event.kind().letter())) {
      broadcast.send(event.asMessage(wallMillis()));
    }
  }

  /** If a command has removed an expired key, the own store need not report it. */
  @Override
  public void onCommitted(KeyspaceEvent event) {
    if (event.name().equals(KeyEvent.Kind.EXPIRED.word()) && classes().sends(event.letter())) {
      broadcast.subscribers().expired().offer(new Expired(KeyEvent.of(event).key(), wallMillis()));
    }
    if (event.addsElements() && arrivals.areAwaited()) {
      arrivals.onAdded(KeyEvent.of(event).key());
    }
  }

  @Override
  public Optional<Reception> announce(Announcement announcement, Consumer<Reception> later) {
    var settled = broadcast.announce(announcement);
    if (settled.isDone()) {
      return Optional.of(settled.join());
    }
    var unused = settled.thenAccept(later);
    return Optional.empty();
  }

  @Override
  public void onLookups(Lookups lookups) {
    meters.add(lookups);
  }

  private long wallMillis() {
    return clock.get().wallMillis();
  }

  /** The next key whose expiry has its event already, with the time of that event. */
  public Optional<Expired> nextExpired() {
    return Optional.ofNullable(broadcast.subscribers().expired().poll());
  }
}
