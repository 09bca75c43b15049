package dev.torc.verticles.start;

import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.engine.RocksEngine;
import java.nio.file.Path;
import java.util.List;

/**
 * The file of members that the next start reads. It holds the entries as gossip sends them, in the cluster's format. An
 * older release can read it until the last member is upgraded, and refuses it from then on.
 */
public final class MembersFile {
  public static final String NAME = "members";

  private MembersFile() {}

  public static byte[] encode(List<Member> members) {
    return GossipCodec.encode(new GossipMessage.Ack2("", members), Format.ofCluster(members));
  }

  /** @throws dev.torc.protocol.binary.MalformedException if the bytes are damaged */
  public static List<Member> decode(byte[] bytes) {
    return GossipCodec.decode(bytes) instanceof GossipMessage.Ack2 kept ? kept.entries() : List.of();
  }

  /** The members that a data directory knows, before it is opened. */
  static List<Member> in(Path directory) {
    return RocksEngine.kept(directory, NAME).map(MembersFile::decode).orElse(List.of());
  }
}
