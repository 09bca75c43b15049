package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.SetOperation;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Commands on sets. */
public sealed interface SetCommand extends CollectionCommand {
  @Override
  default Access access() {
    return Access.READ;
  }

  /** A command about one set. */
  sealed interface OfOneKey extends SetCommand, OneKey {}

  // ---- reads

  /** SISMEMBER: 1 or 0. SMISMEMBER: an array of them. */
  record IsMember(Bytes key, List<Bytes> members, boolean isArray) implements OfOneKey {
    /** @param present whether each member is in the set, in the order of the members */
    public RespValue reply(List<Boolean> present) {
      var replies = present.stream().map(is -> is ? RespValue.ONE : RespValue.ZERO).toList();
      return isArray ? RespValue.array(replies) : replies.getFirst();
    }
  }

  /** SMEMBERS: the members. */
  record Members(Bytes key) implements OfOneKey {
    /** @param members empty if the key does not exist */
    public RespValue reply(List<Bytes> members) {
      return set(members);
    }
  }

  /**
   * SRANDMEMBER: random members.
   *
   * @param draw empty: the reply is one member or nil, not an array
   */
  record RandomMember(Bytes key, Optional<Draw> draw) implements OfOneKey {}

  /** SCARD: the number of members. */
  record Card(Bytes key) implements OfOneKey {}

  /**
   * SSCAN: a part of the members, and the cursor of the next part.
   *
   * @param cursor unsigned; 0 starts a new scan
   * @param pattern empty for all members
   * @param count about how many members to examine, at least 1
   */
  record Scan(Bytes key, long cursor, Optional<Glob> pattern, long count) implements OfOneKey {
    /**
     * @param members all that were examined
     * @param next 0 if there are no more
     */
    public RespValue reply(List<Bytes> members, long next) {
      var matcher = new GlobMatcher();
      var found = matcher.filter(pattern, members, member -> member);
      return matcher.orError(RespValue.array(RespValue.bulk(Long.toUnsignedString(next)), RespValue.bulks(found)));
    }
  }

  /** SINTER, SUNION, SDIFF: the members of the result. */
  record Combine(SetOperation operation, List<Bytes> keys) implements SetCommand {}

  /**
   * SINTERCARD: the number of members that are in all sets.
   *
   * @param limit the greatest number that matters; 0 for none
   */
  record InterCard(List<Bytes> keys, long limit) implements SetCommand {}

  // ---- writes

  /** A command that changes sets. */
  sealed interface Update extends SetCommand {
    @Override
    default Access access() {
      return Access.WRITE;
    }
  }

  /** SADD: the number of members that are new. */
  record Add(Bytes key, List<Bytes> members) implements OfOneKey, Update {}

  /** SREM: the number of members that existed. */
  record Rem(Bytes key, List<Bytes> members) implements OfOneKey, Update {}

  /**
   * SPOP: removes random members and returns them.
   *
   * @param count at least 0. Empty: the reply is one member or nil, not a set
   */
  record Pop(Bytes key, OptionalLong count) implements OfOneKey, Update {
    public Draw draw() {
      return new Draw(count.orElse(1));
    }

    /** @param removed at most the requested number */
    public RespValue reply(List<Bytes> removed) {
      if (count.isPresent()) {
        return set(removed);
      }
      return removed.isEmpty() ? RespValue.NIL : RespValue.bulk(removed.getFirst());
    }
  }

  /** SMOVE: 1 if the member was in the source and was moved, else 0. */
  record Move(Bytes source, Bytes destination, Bytes member) implements Update {
    @Override
    public List<Bytes> keys() {
      return List.of(source, destination);
    }
  }

  /**
   * SINTERSTORE, SUNIONSTORE, SDIFFSTORE: replaces the destination, whatever its type, and returns the number of its
   * members. An empty result deletes it.
   */
  record CombineStore(SetOperation operation, Bytes destination, List<Bytes> sources) implements Update {
    @Override
    public List<Bytes> keys() {
      return Command.keys(destination, sources);
    }
  }

  private static RespValue set(List<Bytes> members) {
    return new RespValue.SetReply(members.stream().map(RespValue::bulk).toList());
  }
}
