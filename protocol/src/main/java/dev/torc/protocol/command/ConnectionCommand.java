package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespVersion;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Commands that a connection answers itself, or that change it. */
public sealed interface ConnectionCommand extends Command {
  @Override
  default Access access() {
    return Access.NONE;
  }

  record Ping(Optional<Bytes> message) implements ConnectionCommand {}

  record Echo(Bytes message) implements ConnectionCommand {}

  record Quit() implements ConnectionCommand {}

  record Reset() implements ConnectionCommand {}

  /**
   * @param version empty: the version does not change
   * @param auth checked before the rest of the command
   * @param name the connection's new name; an empty name removes it
   */
  record Hello(Optional<RespVersion> version, Optional<Auth> auth, Optional<Bytes> name) implements ConnectionCommand {}

  /**
   * @param user {@code default} if the client named none
   * @param named whether the client named a user
   */
  record Auth(Bytes user, Bytes password, boolean named) implements ConnectionCommand {
    /** Omits the password. */
    @Override
    public String toString() {
      return "Auth[user=" + user + "]";
    }
  }

  /** @param database any number; the connection knows which ones exist at its port */
  record Select(int database) implements ConnectionCommand {}

  record ReadOnly() implements ConnectionCommand {}

  record ReadWrite() implements ConnectionCommand {}

  record Asking() implements ConnectionCommand {}

  /** The connection gets a line for each command of this node. */
  record Monitor() implements ConnectionCommand {}

  /** REPLCONF rdb-only 1: the client is no replica, and expects no commands behind a snapshot. */
  record OnlySnapshot() implements ConnectionCommand {}

  record Sync() implements ConnectionCommand {}

  record ClientId() implements ConnectionCommand {}

  /** @param name empty: the name is removed */
  record ClientSetName(Bytes name) implements ConnectionCommand {}

  record ClientGetName() implements ConnectionCommand {}

  /** @param attribute {@code lib-name} or {@code lib-ver} */
  record ClientSetInfo(String attribute, Bytes value) implements ConnectionCommand {}

  record ClientInfo() implements ConnectionCommand {}

  /**
   * @param type {@code normal}, {@code master}, {@code replica} or {@code pubsub}. A client that listens to channels is
   *   {@code pubsub}, and all others are {@code normal}
   * @param ids empty for all
   */
  record ClientList(Optional<String> type, List<Long> ids) implements ConnectionCommand {}

  /**
   * Closes the connections that match all given filters.
   *
   * @param oldForm {@code CLIENT KILL addr:port}: the reply is OK or
   *   {@link dev.torc.protocol.command.error.Errors#NO_SUCH_CLIENT}. Otherwise it is the number of closed connections
   * @param skipMe whether to keep the connection that sent the command
   */
  record ClientKill(boolean oldForm, OptionalLong id, Optional<String> type, Optional<String> address,
      Optional<String> localAddress, Optional<Bytes> user, boolean skipMe, OptionalLong maxAgeSeconds)
      implements
        ConnectionCommand {}

  /**
   * CLIENT PAUSE: commands are delayed for this time.
   *
   * @param all whether reads are delayed too
   */
  record ClientPause(long millis, boolean all) implements ConnectionCommand {}

  /**
   * CLIENT UNBLOCK: 1 if the client has waited for an element, otherwise 0.
   *
   * @param withError whether its command ends with {@link dev.torc.protocol.command.error.Errors#UNBLOCKED}, and not as
   *   after its time
   */
  record ClientUnblock(long id, boolean withError) implements ConnectionCommand {}

  record ClientUnpause() implements ConnectionCommand {}

  record ClientNoEvict(boolean on) implements ConnectionCommand {}

  record ClientNoTouch(boolean on) implements ConnectionCommand {}

  record ClientReply(ReplyMode mode) implements ConnectionCommand {}

  /** CLIENT TRACKING OFF: OK. */
  record ClientTrackingOff() implements ConnectionCommand {}

  /**
   * CLIENT TRACKING ON: the client gets an invalidation when a key changes that it may have cached.
   *
   * @param redirect the id of the connection that gets them; 0 for this one
   * @param prefixes only with {@link TrackingMode#BCAST}. They are added to those that the connection has
   * @param skipsOwn NOLOOP: whether the writes of this connection cause none
   */
  record ClientTracking(TrackingMode mode, long redirect, List<Bytes> prefixes, boolean skipsOwn)
      implements
        ConnectionCommand {}

  /**
   * CLIENT CACHING: whether the keys of the next command or transaction are tracked.
   *
   * @param answer in lower case. As in Redis, the mode of the connection is checked before this word
   */
  record ClientCaching(String answer) implements ConnectionCommand {}

  record ClientGetRedir() implements ConnectionCommand {}

  record ClientTrackingInfo() implements ConnectionCommand {}

  /** Which keys are tracked. */
  enum TrackingMode {
    /** All that the connection reads. */
    READS,
    /** Those that it reads after CLIENT CACHING YES. */
    OPTIN,
    /** Those that it reads without CLIENT CACHING NO. */
    OPTOUT,
    /** All keys with its prefixes, whether it reads them or not. */
    BCAST
  }

  /**
   * With ON, all commands get replies. With OFF, none do. With SKIP, the next command gets none. OFF and SKIP
   * themselves have no reply.
   */
  enum ReplyMode {
    ON,
    OFF,
    SKIP
  }
}
