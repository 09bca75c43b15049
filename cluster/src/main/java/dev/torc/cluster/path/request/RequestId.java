package dev.torc.cluster.path.request;

import dev.torc.cluster.message.Request;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KvCommand;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.stream.Stream;

/**
 * The id that KV.ONCE gives to the ordered request of one command. It is a hash of user, client's id, deadline and
 * words. So a client finds no reply of another user or of another command, whatever id it sends.
 */
public final class RequestId {
  private final long id;
  private final long deadlineMillis;
  private Request.Sending sending;
  private boolean isSpent;

  public RequestId(long id, long deadlineMillis, boolean isRepeated) {
    this.id = id;
    this.deadlineMillis = deadlineMillis;
    this.sending = isRepeated ? Request.Sending.AFTER_LOSS : Request.Sending.FIRST;
  }

  public RequestId(KvCommand.Once once, Identity identity) {
    this(hash(once, identity), once.deadlineMillis(), once.attempt() > 1);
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

  /** The request as the coordinator gets it. */
  public Request attachTo(Request request) {
    return isSpent ? request : new Request.Once(request, id, deadlineMillis, sending);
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
