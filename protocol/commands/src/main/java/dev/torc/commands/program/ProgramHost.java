package dev.torc.commands.program;

import dev.torc.commands.run.Segmentation;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.FunctionLibrary;
import dev.torc.script.Script;
import java.util.List;
import java.util.Optional;

/** What programs need from the node that runs them, beside keys. A runner calls it on its own thread. */
public interface ProgramHost {
  /** A steady time, for the limits. */
  long nanos();

  /** How long the scripts of the request have waited so far, as for a core. Their limit is longer by this time. */
  default long waitedNanos() {
    return 0;
  }

  /**
   * How much a script or a single command may hold beyond the size of one message, as {@link Keyspace#heldBytes}. It
   * may wait for that memory.
   */
  default long reserveLargeBatch() {
    return 0;
  }

  /** Segments need a cluster whose members all know them. */
  default Segmentation segmentation() {
    return Segmentation.NEVER;
  }

  /** Whether all members have format 7. Otherwise a large removal runs in parts, and newer commands are refused. */
  default boolean hasFormatSeven() {
    return true;
  }

  /** A script has reached a limit. Many clients do not show this error. */
  default void onLimit(String sha1, String error) {}

  /** Whether SCRIPT KILL has come since the request began. */
  boolean isKilled();

  /** Whether the node would run out of memory if the script went on, whatever its limits have counted. */
  default boolean lacksMemory(long nowNanos) {
    return false;
  }

  /**
   * @param text from the request, if it has one for this SHA-1
   * @return empty if there is no text, and the node lacks the script
   */
  Optional<Script> script(String sha1, Optional<Bytes> text);

  /** As {@link #script}. */
  Optional<FunctionLibrary> library(String sha1, Optional<Bytes> text);

  Optional<User> user(Bytes name);

  /** The reply to INFO in a script. */
  RespValue info(List<String> sections);

  /** The reply to PUBSUB or PUBLISH in a script. It takes a round trip to all nodes, and sends no message. */
  RespValue listeners(PubSubCommand command);

  /** The same, or empty if the script must wait for that reply aside. */
  default Optional<RespValue> listenersIfQuick(PubSubCommand command) {
    return Optional.of(listeners(command));
  }

  /** For {@code redis.log}. */
  void log(int level, Bytes message);

  /** A program has ended with an exception. It has written nothing, and its reply is an error. */
  void onFault(Throwable fault);
}
