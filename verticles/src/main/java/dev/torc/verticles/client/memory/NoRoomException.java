package dev.torc.verticles.client.memory;

import dev.torc.protocol.resp.RespValue;

/** A {@link Reservation} cannot grow. It ends the command wherever that is, and its message is the reply. */
public final class NoRoomException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** @param error with its code */
  public NoRoomException(String error) {
    super(error, null, false, false);
  }

  public RespValue reply() {
    return RespValue.error(getMessage());
  }
}
