package dev.torc.script.host;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.util.List;
import java.util.Optional;

/**
 * What a run of a script needs from outside. All methods are called on the thread of the run. An exception that they
 * throw ends the run, and the script cannot catch it. So a host can stop a run that needs an unknown key, and start it
 * again.
 */
public interface ScriptHost {
  /**
   * Runs a command of {@code redis.call} or {@code redis.pcall}. An error is a {@link RespValue.Error} with its code,
   * such as {@code ERR Unknown Redis command called from script}.
   *
   * @param version the protocol for which the script expects the reply. It matters only for a command whose replies
   *   have another structure there; the types are converted here
   */
  RespValue call(List<Bytes> words, RespVersion version);

  /** The same if the script uses the reply only if it is an error. So the host need not compute it. */
  default RespValue callForEffect(List<Bytes> words, RespVersion version) {
    return call(words, version);
  }

  /** Whether the user of the script may run the command; empty if there is no such command. */
  Optional<Boolean> mayCall(List<Bytes> words);

  /** @param level from 0 (debug) to 3 (warning) */
  void log(int level, Bytes message);

  /** For {@code redis.REDIS_VERSION}. */
  default RedisVersion version() {
    return RedisVersion.CURRENT;
  }

  /** For {@code os.clock}: a steady time, of which only differences count. */
  long nanos();

  /** Whether the run must end, since its time is over. Asked every few thousand steps. */
  boolean isOver();
}
