package dev.torc.commands.program;

import dev.torc.commands.keyspace.KeyName;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.EventClasses;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Consecutive programs of one connection. Its time and its seed stay the same if it runs again.
 *
 * @param timeMicros what TIME returns in the first program. Each further program is a microsecond later
 * @param seed of all that is chosen at random
 * @param events the classes that the result reports
 * @param texts of scripts and libraries, by their SHA-1. Empty until an executor has lacked one
 * @param awaited keys for whose elements other clients wait
 * @param followed streams whose new entries the results carry
 * @param isMonitored whether the results carry the commands of scripts
 */
public record ProgramRequest(long timeMicros, long seed, EventClasses events, List<Program> programs,
    Map<String, Bytes> texts, List<KeyName> awaited, List<KeyName> followed, boolean isMonitored) {
  public ProgramRequest(long timeMicros, long seed, EventClasses events, List<Program> programs) {
    this(timeMicros, seed, events, programs, Collections.emptyMap(), List.of(), List.of(), false);
  }

  /** A request that removes what has expired of one key. */
  public static ProgramRequest finding(KeyName key, EventClasses events) {
    return new ProgramRequest(0, 0, events, List.of(Program.of(key.database(), new Program.Find(key.name()))));
  }

  public Bytes encoded() {
    return ProgramCodec.write(this);
  }

  public static ProgramRequest decode(Bytes encoded) {
    return ProgramCodec.readRequest(encoded);
  }

  /**
   * After a wait, an expiry that a script derives from TIME would lie in the past. So TIME moves on, but only by whole
   * seconds: a script that derives a key from it must find that key again in a quick retry.
   */
  long timeMicrosAt(long wallMillis) {
    long seconds = (wallMillis * 1_000 - timeMicros) / 1_000_000;
    return timeMicros + Math.max(0, seconds) * 1_000_000;
  }
}
