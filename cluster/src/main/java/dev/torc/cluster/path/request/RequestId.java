package dev.torc.cluster.path.request;

import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.option.Level;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The id that KV.ONCE gives to the ordered request of one command. It is a hash of user, client's id, deadline and
 * words. So a client finds no reply of another user or of another command, whatever id it sends.
 */
public final class RequestId {
  /** Most commands with UNTIL never need it. */
  private final LongSupplier id;
  private final long deadlineMillis;
  private final OptionalLong untilMillis;
  private Request.Sending sending;
  private boolean isSpent;
  private boolean hasKeptReply;

  public RequestId(long id, long deadlineMillis, boolean isRepeated) {
    this(() -> id, deadlineMillis, isRepeated, OptionalLong.empty());
  }

  private RequestId(LongSupplier id, long deadlineMillis, boolean isRepeated, OptionalLong untilMillis) {
    this.id = id;
    this.untilMillis = untilMillis;
    this.deadlineMillis = deadlineMillis;
    this.sending = isRepeated ? Request.Sending.AFTER_LOSS : Request.Sending.FIRST;
  }

  public RequestId(KvCommand.Once once, Identity identity) {
    this(() -> hash(once, identity), once.deadlineMillis(), once.attempt() > 1, once.untilMillis());
  }

  private static long hash(KvCommand.Once once, Identity identity) {
    var hash = sha256();
    Stream.concat(Stream.of(identity.user().name(), once.id(), BigEndian.of(once.deadlineMillis())),
        once.words().stream()).forEach(word -> {
          hash.update(BigEndian.of(word.size()).array());
          hash.update(word.array());
        });
    return BigEndian.read(Bytes.of(hash.digest()).slice(0, Long.BYTES));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("each Java has SHA-256", missing);
    }
  }

  /** Whether an earlier attempt of the client may have been applied. */
  public boolean isRepeated() {
    return sending == Request.Sending.AFTER_LOSS;
  }

  /** Replicas keep a reply without its versions. */
  void onOutcome(Outcome outcome) {
    hasKeptReply |= outcome instanceof Outcome.Executed it && !it.isWhole() && it.versions().isEmpty();
  }

  /**
   * Whether each further request with this id gets the last reply. A node repeats a request too, if its executor is
   * silent.
   */
  public boolean hasFinalReply() {
    return isRepeated() || hasKeptReply;
  }

  /** Whether the command is ordered, whatever its level is. With UNTIL, a plain write stays plain. */
  public boolean orders() {
    return untilMillis.isEmpty();
  }

  /** The wall time after which a plain write is not applied. */
  long untilMillis() {
    return untilMillis.orElse(Causality.ANY_TIME);
  }

  /** The request as the coordinator gets it. */
  public Request attachTo(Request request) {
    boolean staysPlain = !orders() && request instanceof Request.Write write && !Level.STRONG.equals(write.level());
    return isSpent || staysPlain ? request : new Request.Once(request, id.getAsLong(), deadlineMillis, sending);
  }

  /** From now on, replicas keep the reply even if it writes nothing. Returns whether they did not before. */
  public boolean keepAnyReply() {
    boolean isNew = !sending.isAgain();
    sending = isNew ? Request.Sending.AGAIN : sending;
    return isNew;
  }

  /** The further requests of the command have ids of the node. */
  public void spend() {
    isSpent = true;
  }
}
