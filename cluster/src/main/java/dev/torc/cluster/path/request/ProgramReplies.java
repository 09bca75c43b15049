package dev.torc.cluster.path.request;

import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;

/** The replies of programs, which their executors have encoded. */
public final class ProgramReplies {
  private static final Bytes NIL2 = Bytes.of("$-1\r\n");
  private static final Bytes NIL3 = Bytes.of("_\r\n");

  private ProgramReplies() {}

  public static RespValue of(ProgramResult result) {
    return of(result.reply());
  }

  /** Errors and nil get their types back, because the figures of a node count them. */
  public static RespValue of(Bytes encoded) {
    if (encoded.at(0) == '-') {
      var line = encoded.slice(1, encoded.size() - 2);
      var text = line.text();
      return Bytes.of(text).equals(line) ? RespValue.error(text) : new RespValue.Encoded(encoded);
    }
    return encoded.equals(NIL2) || encoded.equals(NIL3) ? RespValue.NIL : new RespValue.Encoded(encoded);
  }
}
