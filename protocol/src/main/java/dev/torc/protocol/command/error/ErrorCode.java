package dev.torc.protocol.command.error;

import dev.torc.protocol.resp.RespValue;

/**
 * The first word of an error, by which clients decide whether to retry the request. Redisson, go-redis, vertx and
 * ioredis retry some codes automatically. A code that they retry is allowed only if no write was applied.
 */
public enum ErrorCode {
  /** Any other error. Clients do not retry it. */
  ERR(false),
  /** The level of a read cannot be reached. */
  CLUSTERDOWN(true),
  /** The level of a write cannot be reached, and nothing was sent. */
  NOREPLICAS(true),
  /** Another request on the same key interfered. */
  TRYAGAIN(true),
  /** The node is starting. */
  LOADING(true),
  /** The node is overloaded. */
  BUSY(true),
  /** A write that may have been applied. Clients do not retry it automatically. */
  UNCERTAIN(false),
  /** The context that the client sent is not valid. */
  BADCONTEXT(false),
  /** The keys of a command are in several slots, and the configuration does not allow that. */
  CROSSSLOT(false),
  /** The key holds another type. */
  WRONGTYPE(false),
  /** The client must authenticate first. */
  NOAUTH(false),
  /** The user name or the password is wrong. */
  WRONGPASS(false),
  /** The requested protocol is neither RESP2 nor RESP3. */
  NOPROTO(false),
  /** Protected mode refuses the client. */
  DENIED(false);

  private final boolean retried;

  ErrorCode(boolean retried) {
    this.retried = retried;
  }

  /** Whether clients retry the request automatically. Then no write may have been applied. */
  public boolean retried() {
    return retried;
  }

  /** The code, followed by the message. */
  public String text(String message) {
    return name() + " " + message;
  }

  /** The text as a reply. */
  public RespValue error(String message) {
    return new RespValue.Error(text(message),
        retried ? RespValue.Error.Cause.TEMPORARY : RespValue.Error.Cause.COMMAND);
  }
}
