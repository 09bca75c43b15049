package dev.torc.cluster.network.wire.gossip;

import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyEntry;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.command.KvCommand.Conflict;
import dev.torc.protocol.command.KvCommand.Mode;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The binary form of policies. On disk: a version byte, a count and the entries. In gossip: only the entries.
 *
 * <pre>
 * entry = prefix stamp (8) node (8) attributes (1) [read level] [write level] [N (1)] [events]
 *         attributes: which ones follow, and the values of the flags
 *         events: unless the policy is removed. "-" if the policy does not set them
 * </pre>
 *
 * The version byte is 3 if a policy has the mode MERGE, and otherwise 2. A file of version 1 has no events and no
 * counters.
 */
public final class PolicyCodec {
  static final int MIN_ENTRY_BYTES = 18;

  private static final String NO_EVENTS = "-";
  private static final int STANDS = 1;
  private static final int CONFLICT = 2;
  private static final int LATEST = 4;
  private static final int MODE = 8;
  private static final int STRONG = 16;
  private static final int READ = 32;
  private static final int WRITE = 64;
  private static final int REPLICAS = 128;

  private PolicyCodec() {}

  public static byte[] encode(PolicyTable table) {
    boolean merges = table.said().stream()
        .anyMatch(entry -> entry.policy().orElseThrow().mode().equals(Optional.of(Mode.MERGE)));
    int version = merges ? Format.THIRD : Format.SECOND;
    var out = new ByteWriter(64 * table.entries().size()).u8(version).varint(table.entries().size());
    table.entries().forEach(entry -> write(out, entry));
    return out.toArray();
  }

  /** @throws MalformedException if {@link #encode} has not written these bytes */
  public static PolicyTable decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    int version = in.u8();
    if (version < Format.FIRST || version > Format.THIRD) {
      throw new MalformedException("policies of version " + version);
    }
    in.inFormat(version);
    var entries = in.all(MIN_ENTRY_BYTES, PolicyCodec::read);
    if (entries.size() > PolicyTable.MAX_ENTRIES) {
      throw new MalformedException(entries.size() + " policies");
    }
    in.end();
    var table = PolicyTable.of(entries);
    if (!table.entries().equals(entries)) {
      throw new MalformedException("policies out of order");
    }
    return table;
  }

  /** The size of one entry in a message. */
  public static int sizeBytes(PolicyEntry entry) {
    var out = new ByteWriter(64);
    write(out, entry);
    return out.size();
  }

  static void write(ByteWriter out, PolicyEntry entry) {
    out.bytes(entry.prefix()).i64(entry.hlc()).i64(entry.node().value());
    if (entry.policy().isEmpty()) {
      out.u8(0);
      return;
    }
    var policy = entry.policy().get();
    out.u8(STANDS | conflict(policy.conflict())
        | mode(policy.mode())
        | (policy.read().isPresent() ? READ : 0) | (policy.write().isPresent() ? WRITE : 0)
        | (policy.replicas().isPresent() ? REPLICAS : 0));
    policy.read().ifPresent(level -> out.text(level.toString()));
    policy.write().ifPresent(level -> out.text(level.toString()));
    policy.replicas().ifPresent(out::u8);
    out.text(policy.events().map(EventClasses::letters).orElse(NO_EVENTS));
  }

  /** LATEST without CONFLICT stands for a counter. */
  private static int conflict(Optional<Conflict> conflict) {
    return conflict.isEmpty() ? 0 : switch (conflict.get()) {
      case SIBLINGS -> CONFLICT;
      case LATEST -> CONFLICT | LATEST;
      case COUNTER -> LATEST;
    };
  }

  private static Optional<Conflict> conflict(ByteReader in, int said) {
    return (said & (CONFLICT | LATEST)) == LATEST && in.format() >= Format.SECOND
        ? Optional.of(Conflict.COUNTER)
        : flag(said, CONFLICT, LATEST).map(isLatest -> isLatest ? Conflict.LATEST : Conflict.SIBLINGS);
  }

  /** STRONG without MODE stands for MERGE. */
  private static int mode(Optional<Mode> mode) {
    return mode.isEmpty() ? 0 : switch (mode.get()) {
      case NORMAL -> MODE;
      case STRONG -> MODE | STRONG;
      case MERGE -> STRONG;
    };
  }

  private static Optional<Mode> mode(ByteReader in, int said) {
    return (said & (MODE | STRONG)) == STRONG && in.format() >= Format.THIRD
        ? Optional.of(Mode.MERGE)
        : flag(said, MODE, STRONG).map(isStrong -> isStrong ? Mode.STRONG : Mode.NORMAL);
  }

  static PolicyEntry read(ByteReader in) {
    Bytes prefix = in.bytes();
    long hlc = in.i64();
    var node = new NodeId(in.i64());
    int said = in.u8();
    if ((said & STANDS) == 0 && said != 0) {
      throw new MalformedException("a removed policy with attributes " + said);
    }
    try {
      return new PolicyEntry(prefix, said == 0 ? Optional.empty() : Optional.of(policy(in, said)), hlc, node);
    } catch (IllegalArgumentException wrong) {
      throw new MalformedException(wrong.getMessage());
    }
  }

  private static Policy policy(ByteReader in, int said) {
    return new Policy(conflict(in, said), level(in, said, READ),
        level(in, said, WRITE),
        (said & REPLICAS) == 0 ? OptionalInt.empty() : OptionalInt.of(in.u8()), mode(in, said), events(in));
  }

  private static Optional<EventClasses> events(ByteReader in) {
    var letters = in.format() >= Format.SECOND ? in.text() : NO_EVENTS;
    return letters.equals(NO_EVENTS)
        ? Optional.empty()
        : Optional.of(EventClasses.parse(letters).filter(read -> read.letters().equals(letters))
            .orElseThrow(() -> new MalformedException("events of the classes " + letters)));
  }

  private static Optional<Boolean> flag(int said, int isSet, int isTrue) {
    if ((said & isSet) == 0 && (said & isTrue) != 0) {
      throw new MalformedException("a policy with attributes " + said);
    }
    return (said & isSet) == 0 ? Optional.empty() : Optional.of((said & isTrue) != 0);
  }

  private static Optional<Level> level(ByteReader in, int said, int isSet) {
    return (said & isSet) == 0 ? Optional.empty() : Optional.of(Level.parse(in.text()));
  }
}
