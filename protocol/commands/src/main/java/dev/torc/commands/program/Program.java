package dev.torc.commands.program;

import dev.torc.commands.keyspace.KeyName;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespVersion;
import java.util.List;
import java.util.Optional;

/**
 * What one command of a client does to keys.
 *
 * @param version of the reply
 * @param database the selected one at the beginning
 * @param user whose rights hold for the commands of scripts; {@link #UNRESTRICTED} if they need no check
 */
public record Program(RespVersion version, int database, Optional<Bytes> user, Work work) {
  public static final Optional<Bytes> UNRESTRICTED = Optional.empty();

  public sealed interface Work {}

  /** What may also be a part of a transaction. */
  public sealed interface Step extends Work {}

  /** A command that needs only its words. */
  public record Words(List<Bytes> words) implements Step {}

  /**
   * A script, or a function of a library.
   *
   * @param sha1 of the script's or the library's text, in lower case
   * @param function its name; empty for a script
   * @param isReadOnly whether a command that writes is an error
   */
  public record Call(String sha1, String function, boolean isReadOnly, List<Bytes> keys, List<Bytes> arguments)
      implements
        Step {}

  /** A command that the client's node runs after the commit. Nil takes the place of its reply. */
  public record Later() implements Step {}

  /** A further attempt of a blocking command. As in Redis, it passes over keys that have got another type. */
  public record Retry(List<Bytes> words) implements Work {}

  /** A command whose writes are too many for the disks or for its time. It does a small part. From format 7 on. */
  public record Part(List<Bytes> words) implements Work {}

  /** The result has the fingerprints of the keys. */
  public record Watch(List<Bytes> keys) implements Work {}

  /** If a watched key has changed, no step runs. */
  public record Transaction(List<Watched> watched, List<Step> steps) implements Work {}

  /** Removes the key if it has expired, and else expired fields. The result has a rest if more are left. */
  public record Find(Bytes key) implements Work {}

  /** @param fingerprint from the result of {@link Watch} */
  public record Watched(KeyName key, long fingerprint) {}

  /** For RESP2 and a user that may do everything. */
  public static Program of(int database, Work work) {
    return new Program(RespVersion.RESP2, database, UNRESTRICTED, work);
  }

  /** Those of a transaction, or its only one. */
  List<? extends Work> steps() {
    return work instanceof Transaction all ? all.steps : List.of(work);
  }
}
