package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.pubsub.broadcast.Announcement;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.cluster.pubsub.broadcast.Reception;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.commands.keyspace.KeyLink;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.command.option.EventClasses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Gathers the events and the messages of one committed request, in the order of its programs. */
public final class CommitMessages {
  private final KeyEvents events;
  private final EventClasses classes;
  private final long wallMillis;
  private final List<Message> messages = new ArrayList<>(0);
  private final Map<Long, KeyLink> links = new LinkedHashMap<>(0);

  public CommitMessages(KeyEvents events, EventClasses classes, long wallMillis) {
    this.events = events;
    this.classes = classes;
    this.wallMillis = wallMillis;
  }

  CommitMessages(KeyRequests requests) {
    this(requests.events(), requests.requirements().policies().events(), requests.loop().wallMillis());
  }

  /** For a request that no client waits for. */
  public void send(List<ProgramResult> results) {
    results.forEach(result -> add(result, List.of()));
    announce(true, ignored -> {});
  }

  /**
   * @param own the PUBLISH commands of a transaction, which the executor has not got
   * @return the places of these among all messages; none if the transaction has not run
   */
  List<Integer> add(ProgramResult result, List<ProgramResult.Message> own) {
    for (var event : result.events()) {
      events.onCommitted(event);
      if (classes.sends(event.letter())) {
        messages.add(KeyEvent.of(event).asMessage(wallMillis));
      }
    }
    result.links().forEach(link -> links.merge(link.key(), link, KeyLink::join));
    var places = new ArrayList<Integer>(own.size());
    int next = 0;
    for (var published : own.isEmpty() || !result.isArray() ? List.<ProgramResult.Message>of() : own) {
      for (; next < result.messages().size() && result.messages().get(next).step() < published.step(); next++) {
        messages.add(Message.of(result.messages().get(next).publish()));
      }
      places.add(messages.size());
      messages.add(Message.of(published.publish()));
    }
    result.messages().subList(next, result.messages().size()).forEach(it -> messages.add(Message.of(it.publish())));
    return places;
  }

  int size() {
    return messages.size();
  }

  /** As {@link KeyEvents#announce}. Links leave also without a message, because the next commit names them. */
  Optional<Reception> announce(boolean isFinal, Consumer<Reception> later) {
    return messages.isEmpty() && links.isEmpty()
        ? Optional.of(new Reception(0))
        : events.announce(new Announcement(messages, List.copyOf(links.values()), isFinal), later);
  }
}
