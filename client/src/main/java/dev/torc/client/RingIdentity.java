package dev.torc.client;

import io.vertx.core.Future;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * What shows that an answer to KV.RING comes from the known cluster. A node announces the address that it has in its
 * own network. Behind a tunnel or a mapped port, any other server may have that address.
 *
 * @param cluster its id; empty until a node has named it
 * @param version of the ring; empty before the first one
 * @param hasProofs whether all nodes know KV.PROOF
 */
record RingIdentity(String cluster, String version, boolean hasProofs) {
  static final RingIdentity UNKNOWN = new RingIdentity("", "", false);

  private static final int FORMAT_OF_PROOFS = 7;
  private static final String HMAC = "HmacSHA256";

  /** The identity after an answer that the client trusts. It lacks the nodes if the client has their version. */
  RingIdentity after(TorcReply answer) {
    return new RingIdentity(answer.field("cluster").asText(),
        answer.field("nodes").isNil() ? version : answer.field("version").asText(),
        answer.field("format").asLong() >= FORMAT_OF_PROOFS);
  }

  /** Fails unless the server at this address proves that it is a node of the cluster. That needs no login. */
  Future<Void> demandProof(NodeSocket socket, ClusterAddress.Host host) {
    if (!hasProofs) {
      return Future.succeededFuture();
    }
    var nonce = UUID.randomUUID().toString();
    return socket.ask(TorcCommand.words("KV.PROOF", nonce))
        .compose(answer -> answer.toString().equals(proof(host.name() + " " + host.port() + " " + nonce))
            ? Future.succeededFuture()
            : Future.failedFuture(new IOException("the server there has not proved that it is a node of this cluster"
                + (answer.isError() ? ": " + answer.asText() : ""))));
  }

  private String proof(String text) {
    try {
      var mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(TorcCommand.word(cluster), HMAC));
      return HexFormat.of().formatHex(mac.doFinal(TorcCommand.word(text)));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("each Java has " + HMAC, missing);
    }
  }

  boolean matches(TorcReply answer) {
    return answer.kind() == TorcReply.Kind.MAP && !answer.field("cluster").isNil()
        && answer.field("cluster").asText().equals(cluster);
  }
}
