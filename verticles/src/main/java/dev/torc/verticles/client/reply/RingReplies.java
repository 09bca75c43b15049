package dev.torc.verticles.client.reply;

import dev.torc.cluster.commit.route.Routes;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.gossip.ClusterView;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** KV.RING: all that a client needs to send each request to a replica. There is one for each event loop. */
public final class RingReplies {
  private static final String HMAC = "HmacSHA256";
  private static final RespValue NOT_FORMED = ErrorCode.LOADING.error("the cluster has not formed");

  private final Supplier<ClusterView> view;
  private final LongSupplier wallMillis;
  private final Requirements requirements;
  // Each client asks every second, so the parts are built again only after a change.
  private ClusterView nodesView;
  private LocalEnd nodesEnd;
  private RespValue nodes;
  private Bytes version = Bytes.EMPTY;
  /** Null until a client needs them for this version. */
  private RespValue slots;

  /** @param wallMillis the confirmed time, by which the node judges the deadlines of KV.ONCE */
  public RingReplies(Supplier<ClusterView> view, LongSupplier wallMillis, Requirements requirements) {
    this.view = view;
    this.wallMillis = wallMillis;
    this.requirements = requirements;
  }

  /** @param known the version that the client has. If it is the present one, nodes and slots are left out */
  public RespValue reply(Bytes known, LocalEnd end) {
    var current = view.get();
    if (!current.isFormed()) {
      return NOT_FORMED;
    }
    if (current != nodesView || !end.equals(nodesEnd)) {
      describeNodes(current, end);
    }
    var fields = new RespMap().put("time", wallMillis.getAsLong()).put("data-center", current.self().dataCenter())
        .put("version", RespValue.bulk(version)).put("cluster", clusterId(current))
        .put("name", current.self().name()).put("format", current.format())
        .put("ordered", requirements.isAutoForAllKeys() ? 1 : 0);
    if (!known.equals(version)) {
      slots = slots == null ? slots(current) : slots;
      fields.put("nodes", nodes).put("slots", slots);
    }
    return fields.build();
  }

  /**
   * KV.PROOF. Only a client that has logged in gets the id of the cluster. The proof covers the address, so another
   * server cannot pass on that of a node.
   */
  public RespValue proof(Bytes nonce, LocalEnd end) {
    var current = view.get();
    if (!current.isFormed()) {
      return NOT_FORMED;
    }
    var self = current.self();
    try {
      var mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(Bytes.of(clusterId(current)).array(), HMAC));
      mac.update(Bytes.of(NodeNames.host(self, self, end) + " " + self.clientPort() + " ").array());
      return RespValue.bulk(HexFormat.of().formatHex(mac.doFinal(nonce.array())));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("each Java has " + HMAC, missing);
    }
  }

  private static String clusterId(ClusterView current) {
    return Long.toHexString(current.ring().cluster());
  }

  /** The version is a hash, so it is the same at all nodes that have the same view. */
  private void describeNodes(ClusterView current, LocalEnd end) {
    nodesView = current;
    nodesEnd = end;
    nodes = RespValue.array(current.ringMembers().stream().map(member -> node(member, current, end)).toList());
    var encoded = new RespBuffer();
    RespEncoder.encode(RespValue.array(nodes, RespValue.integer(current.ring().digest())), RespVersion.RESP3, encoded);
    var next = Bytes.of(Xxh3.hex(Bytes.of(encoded.take())));
    slots = next.equals(version) ? slots : null;
    version = next;
  }

  private static RespValue node(Member member, ClusterView current, LocalEnd end) {
    var host = NodeNames.host(member, current.self(), end);
    return new RespMap().put("name", member.name()).put("host", Address.isWildcard(host) ? "" : host)
        .put("port", end.isSecure() ? NodeNames.port(member, end) : member.clientPort()).put("zone", member.zone())
        .put("data-center", member.dataCenter()).put("state", state(member, current)).build();
  }

  private static String state(Member member, ClusterView current) {
    var standing = current.standing(member.id());
    if (standing != ClusterView.Standing.UP) {
      return standing.name().toLowerCase(Locale.ROOT);
    }
    return member.service() == Member.Service.SERVING ? "up" : member.service().name().toLowerCase(Locale.ROOT);
  }

  private static RespValue slots(ClusterView current) {
    var places = new HashMap<NodeId, RespValue>();
    current.ringMembers().forEach(member -> places.put(member.id(), RespValue.integer(places.size())));
    var ranges = new ArrayList<RespValue>();
    for (var range : current.ring().ranges()) {
      var owners = current.ring().preferenceList(range.from()).owned();
      Routes.executors(owners).stream().filter(places::containsKey).findFirst().ifPresent(executor -> {
        var numbers = new ArrayList<>(
            List.of(RespValue.integer(range.from()), RespValue.integer(range.to()), places.get(executor)));
        owners.nodes().stream().filter(places::containsKey).forEach(owner -> numbers.add(places.get(owner)));
        ranges.add(RespValue.array(numbers));
      });
    }
    return RespValue.array(ranges);
  }
}
