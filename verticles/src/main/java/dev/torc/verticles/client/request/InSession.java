package dev.torc.verticles.client.request;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.session.Session;
import dev.torc.cluster.session.SessionRules;
import dev.torc.cluster.time.Hlc;
import dev.torc.verticles.loop.Requests;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/** Sends requests about single keys for clients with an open {@link Session}, according to {@link SessionRules}. */
final class InSession {
  private final Requests shell;
  private final Supplier<Ring> ring;
  private final long reapedAfterMillis;

  /** @param reapedAfterMillis the age from which a deletion may have been reaped, by any clock of the cluster */
  InSession(Requests shell, Supplier<Ring> ring, long reapedAfterMillis) {
    this.shell = shell;
    this.ring = ring;
    this.reapedAfterMillis = reapedAfterMillis;
  }

  Request.Read read(Request.Read read, Session session) {
    return rules(session).read(read);
  }

  Optional<Request.Read> before(Key key, Terms terms, Session session) {
    return rules(session).before(key, terms);
  }

  void sendAll(List<? extends Request> requests, Session session, ObjIntConsumer<Outcome> outcomes) {
    shell.onSeen(session.greatestHlc());
    shell.requestAll(requests, (outcome, place) -> {
      rules(session).learn(requests.get(place), outcome);
      outcomes.accept(outcome, place);
    });
  }

  /** @param sent the request, perhaps with an id */
  void send(Request request, Request sent, Session session, Consumer<Outcome> outcome) {
    shell.onSeen(session.greatestHlc());
    shell.request(sent, answer -> {
      rules(session).learn(request, answer);
      outcome.accept(answer);
    });
  }

  private SessionRules rules(Session session) {
    var current = ring.get();
    return new SessionRules(session, current.members().size(), current.replicas(),
        Hlc.atMillis(SystemClock.wallMillis() - reapedAfterMillis));
  }
}
