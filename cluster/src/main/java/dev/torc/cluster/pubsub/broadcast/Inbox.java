package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.time.Moment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Takes each announcement of each stream once, whichever node has brought it. A gap in a stream disconnects the
 * subscribers for its kinds of messages, before a later message is delivered.
 */
final class Inbox {
  /** So long a refusal is repeated in acknowledgements, because any of them may be lost. */
  private static final long REFUSAL_MILLIS = 10_000;
  private static final int MAX_REFUSALS = 1_024;
  /** After this time no node passes on a part of a stream that has ended. */
  private static final long ENDED_MILLIS = 600_000;

  private static final class Source {
    private long next;
    private long heardMillis;
    private final List<Long> refused = new ArrayList<>(0);
    private long refusedMillis;
  }

  private final Subscribers subscribers;
  private final CommitOrder order;
  /** By stream. */
  private final Map<Long, Source> sources = new LinkedHashMap<>();

  Inbox(Subscribers subscribers, CommitOrder order) {
    this.subscribers = subscribers;
    this.order = order;
  }

  /** The stream has reached this position. */
  void expect(StreamPart.Position position, Moment now) {
    var source = sources.computeIfAbsent(position.stream(), unknown -> new Source());
    source.heardMillis = now.steadyMillis();
    if (position.index() > source.next) {
      disconnect(position.kindsAfter(source.next), "this node has missed messages of another one", now);
      source.next = position.index();
    }
  }

  /** The origin of the stream acknowledges announcements without this node, so it may not learn of a refusal. */
  void onPassedOver(long stream, Moment now) {
    var source = sources.get(stream);
    if (source != null && !source.refused.isEmpty()) {
      source.refused.clear();
      disconnect(Message.ALL_KINDS, "a message has come too late for its place in the order of commits", now);
    }
  }

  void disconnect(int kinds, String reason, Moment now) {
    if (kinds != 0) {
      subscribers.disconnect(kinds, reason);
      order.restart(now);
    }
  }

  /**
   * Returns the receivers of the messages that are new.
   *
   * @param isDelivered false for an own announcement whose client gets an error, because this node may lack earlier
   *   ones
   */
  List<Envelope.Count> take(StreamPart part, boolean isOwn, Predicate<Announcement> isDelivered, Moment now) {
    expect(part.first(), now);
    var source = sources.get(part.first().stream());
    var counts = new ArrayList<Envelope.Count>();
    for (long end = part.end().index(); source.next < end; source.next++) {
      var announcement = part.announcements().get((int) (source.next - part.first().index()));
      var verdict = order.judge(announcement.links());
      if (verdict == CommitOrder.Verdict.DUPLICATE) {
        continue;
      }
      var parcels = isDelivered.test(announcement) ? address(announcement, isOwn) : List.<Subscribers.Parcel>of();
      if (verdict == CommitOrder.Verdict.SKIPPED) {
        refuse(announcement, parcels, source, now);
        continue;
      }
      for (int i = 0; i < parcels.size(); i++) {
        if (parcels.get(i).receivers() > 0 && announcement.messages().get(i).kind().isCounted()) {
          counts.add(new Envelope.Count(source.next, i, parcels.get(i).receivers()));
        }
      }
      order.add(announcement, parcels, now);
    }
    return counts;
  }

  private List<Subscribers.Parcel> address(Announcement announcement, boolean isOwn) {
    var parcels = new ArrayList<Subscribers.Parcel>(announcement.messages().size());
    announcement.messages().forEach(message -> parcels.add(subscribers.address(message, isOwn)));
    return parcels;
  }

  /** Either its client gets an error, or its receivers are disconnected. */
  private static void refuse(Announcement late, List<Subscribers.Parcel> parcels, Source source, Moment now) {
    if (late.isFinal() || source.refused.size() == MAX_REFUSALS) {
      parcels.forEach(Subscribers.Parcel::disconnect);
      return;
    }
    if (parcels.stream().anyMatch(parcel -> parcel.receivers() > 0)) {
      source.refused.add(source.next);
      source.refusedMillis = now.steadyMillis();
    }
    parcels.forEach(Subscribers.Parcel::drop);
  }

  /** The indexes of the recent announcements of a known stream that a subscriber lacks. */
  List<Long> refused(long stream) {
    return List.copyOf(sources.get(stream).refused);
  }

  /** @param isRunning whether a stream is that of a present process */
  void forgetOld(LongPredicate isRunning, Moment now) {
    sources.entrySet().removeIf(
        it -> it.getValue().heardMillis + ENDED_MILLIS <= now.steadyMillis() && !isRunning.test(it.getKey()));
    sources.values().stream().filter(source -> source.refusedMillis + REFUSAL_MILLIS <= now.steadyMillis())
        .forEach(source -> source.refused.clear());
    order.forgetOld(now);
  }
}
