package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends the announcements of one node to all nodes, and passes those of all nodes to its subscribers.
 *
 * <ol>
 * <li>The announcements of a node form a numbered stream. A receiver that finds a gap disconnects its subscribers.
 * <li>An announcement is <em>settled</em> when each node with subscribers has acknowledged it. Only then does its
 * client get a reply. So what begins after that reply arrives later.
 * <li>A node that is late is not awaited. All timely nodes pass the announcement on to it instead, ahead of all that
 * they send later. It is settled when these nodes have acknowledged it, and if they are a majority.
 * <li>The subscribers of this node get an own announcement when it is settled, and that needs a majority too. The
 * acknowledgements arrive behind all that this node has missed.
 * </ol>
 */
public final class Broadcast {
  /** After so long a time without an event, this node was paused. It then reads its sockets before it judges others. */
  private static final long PAUSE_MILLIS = 200;
  /** Also an idle node has an event within this time. */
  private static final long IDLE_MILLIS = 2_000;
  private static final long PART_BYTES = 256 << 10;

  /**
   * Another node of the cluster.
   *
   * @param isAlive whether gossip hears it
   * @param isDown whether the members have agreed that it is gone
   */
  public record Member(NodeId node, boolean isAlive, boolean isDown, long roundTripMillis) {}

  /**
   * @param timeoutMillis how long an announcement waits for a majority
   * @param maxBytes of the announcements that are not settled, and of those that wait for a predecessor
   * @param downMillis a node that is silent for less time does not count as down
   */
  public record Limits(long timeoutMillis, long maxBytes, long downMillis) {}

  /** @param then null if no client waits */
  private record Waiting(Announcement announcement, Reception reception, Consumer<Reception> then) {}

  /** A part of the own stream that is not settled. */
  private static final class Open {
    private final StreamPart part;
    private final List<Waiting> waiting;
    private final long bytes;
    private final long sinceMillis;
    /** Null unless it says that this node listens. The nodes without subscribers then need it too. */
    private final Consumer<Boolean> onListening;
    /** Of its last envelopes. */
    private long number;
    private List<NodeId> late = List.of();
    /** A node that it was found to wait for; null if none is known. */
    private Receiver awaited;

    private Open(StreamPart part, List<Waiting> waiting, Consumer<Boolean> onListening, Moment now) {
      this.part = part;
      this.waiting = waiting;
      this.bytes = part.bytes();
      this.onListening = onListening;
      this.sinceMillis = now.steadyMillis();
    }

    private boolean needs(Receiver receiver) {
      return !receiver.member().isDown() && (onListening != null || receiver.wanted() != 0);
    }

    private boolean awaits(Receiver receiver) {
      return !receiver.has(number) && !receiver.isLate()
          && (needs(receiver) || (!late.isEmpty() && !receiver.member().isDown()));
    }
  }

  private final NodeId self;
  private final long stream;
  private final Limits limits;
  private final BiConsumer<NodeId, Envelope> outlet;
  private final CommitOrder order;
  private final Inbox inbox;
  private final Map<NodeId, Receiver> receivers = new TreeMap<>();
  private final Deque<Waiting> unsent = new ArrayDeque<>();
  private final Deque<Open> open = new ArrayDeque<>();
  /** The open announcements for which a client waits, by index. */
  private final Map<Long, Reception> receptions = new LinkedHashMap<>();
  private long openBytes;
  /** Of the own stream: behind the settled parts, and behind the open ones. */
  private StreamPart.Position settled;
  private StreamPart.Position position;
  private long lastNumber;
  private int ownKinds;
  private int otherKinds;
  private boolean reachesMajority = true;
  private boolean isCutOff;
  private long eventMillis;
  private long awakeMillis = Long.MIN_VALUE;

  /** @param stream a random number */
  public Broadcast(NodeId self, long stream, Limits limits, Subscribers subscribers,
      BiConsumer<NodeId, Envelope> outlet, Moment now) {
    this.self = self;
    this.stream = stream;
    this.settled = StreamPart.Position.first(stream);
    this.position = settled;
    this.limits = limits;
    this.outlet = outlet;
    this.order = new CommitOrder(limits.maxBytes);
    this.inbox = new Inbox(subscribers, order);
    this.eventMillis = now.steadyMillis();
    order.restart(now);
  }

  // ---- Queries.

  /** The kinds of messages for which the clients of other nodes may listen. */
  public int otherKinds() {
    return otherKinds;
  }

  /** The timely nodes whose clients may listen for one of these kinds. */
  public List<NodeId> listening(int kinds) {
    return receivers.values().stream().filter(it -> !it.isLate() && (it.wanted() & kinds) != 0).map(it -> it.node)
        .toList();
  }

  public boolean isLate(NodeId node) {
    return receivers.get(node) instanceof Receiver receiver && receiver.isLate();
  }

  /** After this time, each node that owes an answer is late. */
  public long lateMillis() {
    return Receiver.LATE_MILLIS + farthestMillis();
  }

  /** Whether gossip hears most of the members. */
  public boolean reachesMajority() {
    return reachesMajority;
  }

  public boolean hasUnsent() {
    return !unsent.isEmpty();
  }

  /** Whether {@link #onTick} must follow within some milliseconds. Otherwise once a second is enough. */
  public boolean isBusy() {
    return !open.isEmpty() || order.isWaiting() || receivers.values().stream().anyMatch(Receiver::owes);
  }

  private long farthestMillis() {
    return receivers.values().stream().filter(it -> it.member().isAlive())
        .mapToLong(it -> it.member().roundTripMillis()).max().orElse(0);
  }

  // ---- The clients of this node.

  /**
   * The announcement leaves with the next {@link #flush}.
   *
   * @param then follows when it is settled; at once if no client of any node listens for its kinds
   */
  public void announce(Announcement announcement, Consumer<Reception> then, Moment now) {
    var reception = new Reception(announcement.messages().size());
    boolean isAwaited = (announcement.kinds() & (ownKinds | otherKinds)) != 0;
    unsent.add(new Waiting(announcement, reception, isAwaited ? then : null));
    if (receivers.isEmpty()) {
      flush(now);
    }
    if (!isAwaited) {
      then.accept(reception);
    }
  }

  public void flush(Moment now) {
    onEvent(now);
    while (!unsent.isEmpty()) {
      var some = new ArrayList<Waiting>();
      for (long bytes = 0; bytes < PART_BYTES && !unsent.isEmpty(); bytes += some.getLast().announcement.bytes()) {
        some.add(unsent.remove());
      }
      begin(some, null, now);
    }
    settle(now);
  }

  /**
   * From now on, the clients of this node listen for these kinds of messages, and for no others.
   *
   * @param then follows when the other nodes wait for this one. It gets false if no majority has answered in time
   */
  public void listen(int kinds, Consumer<Boolean> then, Moment now) {
    flush(now);
    ownKinds = kinds;
    begin(List.of(), then, now);
    settle(now);
  }

  /** Returns false if no message waits for a predecessor. Otherwise the parcel is delivered behind those that do. */
  public boolean deliversLater(Subscribers.Parcel marker, Moment now) {
    boolean isWaiting = order.isWaiting();
    if (isWaiting) {
      order.add(Announcement.of(List.of()), List.of(marker), now);
    }
    return isWaiting;
  }

  // ---- The own stream.

  private void begin(List<Waiting> waiting, Consumer<Boolean> onListening, Moment now) {
    var part = new StreamPart(self, position, ownKinds, waiting.stream().map(Waiting::announcement).toList());
    for (int i = 0; i < waiting.size(); i++) {
      if (waiting.get(i).then != null) {
        receptions.put(position.index() + i, waiting.get(i).reception);
      }
    }
    position = part.end();
    var begun = new Open(part, waiting, onListening, now);
    open.add(begun);
    openBytes += begun.bytes;
    sendToAll(begun, lateFor(begun), now);
  }

  private List<NodeId> lateFor(Open part) {
    return receivers.values().stream()
        .filter(it -> it.isLate() && part.needs(it) && (part.number == 0 || !it.has(part.number))).map(it -> it.node)
        .toList();
  }

  private void sendToAll(Open part, List<NodeId> late, Moment now) {
    part.number = ++lastNumber;
    part.late = late;
    part.awaited = null;
    for (var to : receivers.values()) {
      if (!to.member().isDown()) {
        outlet.accept(to.node, new Envelope(self, part.number, part.part.first(), ownKinds, to.relayed(),
            Optional.empty(), late, Optional.of(part.part)));
        to.onSent(part.number, part.bytes, now);
      }
    }
  }

  /** A node has become late, or a late one has got subscribers. The timely nodes have not kept what it lacks. */
  private void passOver(Moment now) {
    for (var part : open) {
      var late = lateFor(part);
      if (!part.late.containsAll(late)) {
        sendToAll(part, late, now);
      }
    }
  }

  private void settle(Moment now) {
    while (!open.isEmpty() && !awaitsTimely(open.peek())) {
      var part = open.peek();
      boolean isCertain = (ownKinds == 0 && part.late.isEmpty()) || isMajority(it -> it.has(part.number));
      if (!isCertain && mayGetMajority(part, now)) {
        return;
      }
      onCutOff(!isCertain && isMostOfCluster(it -> it.isLate() && !it.has(part.number)), now);
      end(open.remove(), isCertain, now);
    }
  }

  private boolean awaitsTimely(Open part) {
    if (part.awaited == null || !part.awaits(part.awaited)) {
      part.awaited = receivers.values().stream().filter(part::awaits).findFirst().orElse(null);
    }
    return part.awaited != null;
  }

  /** Of the members that are not down, this node among them. */
  private boolean isMajority(Predicate<Receiver> among) {
    int surplus = 1;
    for (var receiver : receivers.values()) {
      surplus += receiver.member().isDown() ? 0 : among.test(receiver) ? 1 : -1;
    }
    return surplus > 0;
  }

  /** Whether these nodes can acknowledge messages without this one. */
  private boolean isMostOfCluster(Predicate<Receiver> among) {
    return 2 * receivers.values().stream().filter(among).count() > receivers.size() + 1;
  }

  private boolean mayGetMajority(Open part, Moment now) {
    boolean hasTime = now.steadyMillis() < awakeMillis
        || now.steadyMillis() - part.sinceMillis < limits.timeoutMillis + 2 * farthestMillis();
    boolean mayWait = hasTime && openBytes <= limits.maxBytes;
    return isMajority(it -> it.has(part.number) || !it.isLate() || (mayWait && it.member().isAlive()));
  }

  private void end(Open part, boolean isCertain, Moment now) {
    openBytes -= part.bytes;
    Predicate<Announcement> isOwed = it -> isCertain || it.isFinal();
    settled = settled.after(part.part.announcements(), isOwed);
    if (!isCertain) {
      position = settled;
      open.forEach(later -> position = position.after(later.part.announcements(), any -> true));
    }
    inbox.take(part.part, true, isOwed, now).forEach(count -> add(count, true));
    doubt(inbox.refused(stream));
    long index = part.part.first().index();
    for (var waiting : part.waiting) {
      if (receptions.remove(index++) != null) {
        if (!isCertain) {
          waiting.reception.doubt();
        }
        waiting.reception.onSettled(part.late.isEmpty());
        waiting.then.accept(waiting.reception);
      }
    }
    if (part.onListening != null) {
      part.onListening.accept(isCertain);
    }
  }

  private void add(Envelope.Count count, boolean isOwn) {
    if (receptions.get(count.index()) instanceof Reception reception) {
      reception.add(count.message(), count.receivers(), isOwn);
    }
  }

  private void doubt(List<Long> refused) {
    refused.stream().map(receptions::get).filter(Objects::nonNull).forEach(Reception::doubt);
  }

  /** The subscribers are disconnected once, so that they can go to another node. Later ones get the gap. */
  private void onCutOff(boolean isNow, Moment now) {
    if (isNow && !isCutOff) {
      inbox.disconnect(Message.ALL_KINDS, "this node is cut off from most others", now);
    }
    isCutOff = isNow || (isCutOff && isMostOfCluster(it -> !it.member().isAlive()));
  }

  // ---- The other nodes.

  public void onEnvelope(Envelope envelope, Moment now) {
    onEvent(now);
    // A node that this one does not know yet sends again when it has become late.
    var from = receivers.get(envelope.sender());
    int wanted = from == null ? 0 : from.wanted();
    envelope.relayed().forEach(end -> inbox.expect(end, now));
    inbox.expect(envelope.sent(), now);
    var counts = envelope.part().map(part -> take(part, envelope, now)).orElse(List.of());
    envelope.relayed().forEach(end -> inbox.onPassedOver(end.stream(), now));
    if (from == null) {
      return;
    }
    boolean hasReturned = !from.wasHeardLately(now) || envelope.wanted() != wanted;
    from.onHeard(envelope, now);
    envelope.ack().filter(ack -> ack.stream() == stream).ifPresent(ack -> onAck(from, ack, now));
    if (from.isLate() && hasReturned && !from.member().isDown()) {
      probe(from, now);
    }
    if (envelope.number() != Envelope.NO_NUMBER) {
      long its = envelope.sent().stream();
      var ack = new Envelope.Ack(its, envelope.number(), counts, inbox.refused(its));
      send(from, Envelope.NO_NUMBER, Optional.of(ack), Optional.empty());
    }
    if (from.wanted() != wanted) {
      onWanted(now);
    }
    settle(now);
  }

  private void onAck(Receiver from, Envelope.Ack ack, Moment now) {
    from.onAcknowledged(ack.number(), now);
    ack.counts().forEach(count -> add(count, false));
    doubt(ack.refused());
  }

  /** Returns the counts for the sender. */
  private List<Envelope.Count> take(StreamPart part, Envelope envelope, Moment now) {
    var counts = inbox.take(part, false, any -> true, now);
    boolean isDirect = part.origin().equals(envelope.sender());
    if (!isDirect || envelope.late().contains(self)) {
      inbox.onPassedOver(part.first().stream(), now);
    }
    if (!isDirect && receivers.get(part.origin()) instanceof Receiver origin
        && (part.wanted() & ~origin.wanted()) != 0) {
      origin.onHeardOf(part);
      onWanted(now);
    }
    envelope.late().stream().map(receivers::get).filter(Objects::nonNull).forEach(to -> relay(part, to, now));
    return isDirect ? counts : List.of();
  }

  /** The clients of this node need not wait for a node that another one has found late. */
  private void relay(StreamPart part, Receiver to, Moment now) {
    send(to, ++lastNumber, Optional.empty(), Optional.of(part));
    to.onSent(lastNumber, part.bytes(), now);
    to.onRelayed(part);
    if (!to.wasHeardLately(now)) {
      makeLate(to, now);
    }
  }

  private void send(Receiver to, long number, Optional<Envelope.Ack> ack, Optional<StreamPart> part) {
    outlet.accept(to.node, new Envelope(self, number, position, ownKinds, to.relayed(), ack, List.of(), part));
  }

  private void probe(Receiver to, Moment now) {
    send(to, ++lastNumber, Optional.empty(), Optional.empty());
    to.onSent(lastNumber, 0, now);
    to.onProbed(now);
  }

  private void makeLate(Receiver receiver, Moment now) {
    if (!receiver.isLate()) {
      receiver.becomeLate();
      probe(receiver, now);
      passOver(now);
    }
  }

  /**
   * These nodes have not answered a question within {@link #lateMillis}. All other nodes learn that. If the question
   * has taken much longer, this node was paused, and the answers may wait in its sockets.
   */
  public void onSilent(List<NodeId> nodes, Moment asked, Moment now) {
    flush(now);
    if (now.steadyMillis() - asked.steadyMillis() > lateMillis() + PAUSE_MILLIS) {
      return;
    }
    var timely = nodes.stream().map(receivers::get).filter(it -> it != null && !it.isLate()).toList();
    timely.forEach(receiver -> makeLate(receiver, now));
    if (!timely.isEmpty()) {
      begin(List.of(), null, now);
      settle(now);
    }
  }

  private void onWanted(Moment now) {
    otherKinds = receivers.values().stream().mapToInt(Receiver::wanted).reduce(0, (all, its) -> all | its);
    passOver(now);
  }

  /** @param members all but this node */
  public void onMembers(List<Member> members, Moment now) {
    onEvent(now);
    receivers.keySet().retainAll(new TreeSet<>(members.stream().map(Member::node).toList()));
    open.forEach(part -> part.awaited = null);
    for (var member : members) {
      var known = receivers.get(member.node);
      var receiver = receivers.computeIfAbsent(member.node, unknown -> new Receiver(member));
      if (known == null || known.onMember(member)) {
        probe(receiver, now);
      }
    }
    onWanted(now);
    reachesMajority = 2 * (1 + members.stream().filter(Member::isAlive).count()) > members.size() + 1;
    onCutOff(isMostOfCluster(it -> !it.member().isAlive()) || isCutOff && !isMajority(it -> !it.isLate()), now);
    inbox.forgetOld(id -> id == stream || receivers.values().stream().anyMatch(it -> it.hasStream(id)), now);
    settle(now);
  }

  public void onTick(Moment now) {
    onEvent(now);
    if (now.steadyMillis() < awakeMillis) {
      return;
    }
    for (var receiver : receivers.values()) {
      boolean holdsTooMuch = openBytes > limits.maxBytes && open.peek().awaits(receiver);
      if (receiver.isOverdue(now) || holdsTooMuch) {
        makeLate(receiver, now);
      } else if (receiver.needsProbe(now)) {
        probe(receiver, now);
      }
    }
    settle(now);
    // A predecessor may be among the own announcements.
    order.release((open.isEmpty() ? now.steadyMillis() : open.peek().sinceMillis) - CommitOrder.HOLD_MILLIS
        - 2 * farthestMillis(), now);
  }

  /** Nothing is passed on to a node that counts as down. Only the origins could show it the gaps, and they may die. */
  private void onEvent(Moment now) {
    long pause = now.steadyMillis() - eventMillis;
    eventMillis = now.steadyMillis();
    if (pause > PAUSE_MILLIS) {
      awakeMillis = now.steadyMillis() + PAUSE_MILLIS;
    }
    if (pause >= Math.max(IDLE_MILLIS, limits.downMillis) && !receivers.isEmpty()) {
      inbox.disconnect(Message.ALL_KINDS, "this node was paused for " + pause + " ms", now);
    }
  }
}
