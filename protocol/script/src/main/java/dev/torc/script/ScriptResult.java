package dev.torc.script;

import dev.torc.protocol.resp.RespValue;
import dev.torc.script.host.End;

/**
 * The end of a run. A run that did not return has raised an error or reached a limit, and its writes do not count. An
 * error that the script returned is a normal reply.
 */
public record ScriptResult(End end, RespValue reply) {
  static ScriptResult failed(End end, String message) {
    return new ScriptResult(end, RespValue.error(message));
  }
}
