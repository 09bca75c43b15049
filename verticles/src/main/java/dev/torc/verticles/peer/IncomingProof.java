package dev.torc.verticles.peer;

import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.admission.KeyDesk;
import dev.torc.verticles.admission.KeyRequest;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.Handshake;
import dev.torc.verticles.security.Handshake.Demand;
import dev.torc.verticles.security.Handshake.Purpose;
import dev.torc.verticles.security.Handshake.Session.Part;
import dev.torc.verticles.security.RefusalLog;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What one incoming connection has proved, by the {@link Handshake}. It also answers a login or an offer. */
final class IncomingProof {
  private static final Logger LOG = LoggerFactory.getLogger(IncomingProof.class);

  private final Vertx vertx;
  private final RefusalLog refusals;
  private final FrameSocket frames;
  private final ClusterKey key;
  private final Supplier<Optional<KeyDesk>> desk;
  private Handshake.Callee callee;
  private Handshake.Session session;
  private boolean hasDemanded;

  /** @param desk empty while the node starts */
  IncomingProof(Vertx vertx, FrameSocket frames, ClusterKey key, Supplier<Optional<KeyDesk>> desk) {
    this.vertx = vertx;
    this.refusals = RefusalLog.of(vertx, IncomingProof.class);
    this.frames = frames;
    this.key = key;
    this.desk = desk;
  }

  boolean isDone() { return session != null; }

  boolean isFor(Purpose purpose) {
    return session != null && callee.purpose() == purpose;
  }

  /** Sends the demand for the key. False if it was sent before, or if the handshake has begun. */
  boolean demand() {
    if (hasDemanded || callee != null) {
      return false;
    }
    hasDemanded = true;
    frames.send((key.stage() == ClusterKey.Stage.CLOSED ? Demand.OF_MEMBER : Demand.OF_FOUNDER).encode());
    return true;
  }

  /** Takes a frame of the handshake. */
  void onFrame(byte[] frame) {
    if (callee != null) {
      session = callee.onConfirmation(frame);
      return;
    }
    var opened = new Handshake.Callee(frame);
    desk.get().ifPresentOrElse(it -> {
      callee = opened;
      frames.send(opened.reply(it.secrets(opened.purpose(), opened.subject())));
    }, frames::close);
  }

  byte[] question(byte[] sealed) {
    return session.open(Part.QUESTION, sealed);
  }

  /** Sends the one answer of a connection, sealed if there was a handshake. */
  void answer(byte[] answer) {
    frames.send(session == null ? answer : session.seal(Part.ANSWER, answer));
  }

  /** Answers the question of a login or an offer. That may write the key to the disk. */
  void onKeyRequest(byte[] question) {
    var request = KeyRequest.decode(question);
    var now = desk.get().orElseThrow(() -> new MalformedException("a login while this node starts"));
    boolean isLogin = isFor(Purpose.LOGIN);
    vertx.executeBlocking(() -> isLogin ? now.onLogin(callee.subject(), request) : now.onOffer(request), false)
        .onSuccess(answer -> {
          if (isLogin) {
            log(answer);
          }
          answer(answer.encode());
        }).onFailure(failed -> {
          refusals.warn(String.valueOf(failed.getMessage()));
          frames.close();
        });
  }

  private void log(KeyRequest.Answer answer) {
    if (!answer.refusal().isEmpty()) {
      refusals.warn("a node at " + frames.host() + " does not get the cluster key: " + answer.refusal());
    } else if (answer.isFinal()) {
      LOG.info("a node at {} has logged in as {}, and has the cluster key now", frames.host(), callee.subject());
    }
  }

  /**
   * A caller that lacks the secret sees that in the reply, and ends the connection. A link also ends its attempt when
   * it begins a new one, so only its own node logs a failure.
   */
  void onClosed() {
    if (callee == null || session != null) {
      return;
    }
    if (callee.purpose() == Purpose.LOGIN) {
      refusals.warn("a node at " + frames.host() + " has failed to log in as " + callee.subject());
    } else if (callee.purpose() == Purpose.CALL && !key.isChanging()) {
      refusals.warn("a node at " + frames.host() + " has failed to prove the cluster key");
    }
  }
}
