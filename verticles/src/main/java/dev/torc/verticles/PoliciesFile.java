package dev.torc.verticles;

import dev.torc.cluster.policy.PolicyTable;
import dev.torc.cluster.wire.gossip.PolicyCodec;

/** The file of policies that clients set at run time. The next start reads it. */
final class PoliciesFile {
  static final String NAME = "policies";

  private PoliciesFile() {}

  static byte[] encode(PolicyTable policies) {
    return PolicyCodec.encode(policies);
  }

  /** @throws dev.torc.protocol.binary.MalformedException if the bytes are damaged */
  static PolicyTable decode(byte[] bytes) {
    return PolicyCodec.decode(bytes);
  }
}
