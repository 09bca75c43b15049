package dev.torc.verticles;

import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks the names in the request of a new node: its own, and that of the member whose place it takes.
 *
 * @param others the members without the new node
 * @param isKnown whether the new node is a member already. It asks again if the first answer was lost
 */
record NewcomerName(JoinRequest request, List<Member> others, boolean isKnown, Optional<Topology> topology) {
  static NewcomerName of(JoinRequest request, List<Member> members, Optional<Topology> topology) {
    var others = members.stream().filter(it -> !it.id().equals(request.newcomer().id())).toList();
    return new NewcomerName(request, others, others.size() < members.size(), topology);
  }

  /** The members with the name of the replaced one. The name means the first one, such as an earlier replacement. */
  List<Member> replaced() {
    return others.stream().filter(it -> it.name().equals(request.replaced()))
        .sorted(Comparator.comparing(this::standing)).toList();
  }

  private Standing standing(Member member) {
    return topology.flatMap(it -> it.member(member.id())).map(TopologyMember::standing).orElse(Standing.IN);
  }

  /** Why the cluster cannot take the node in; empty if it can. */
  Optional<String> refusal() {
    var replaced = replaced();
    long staying = replaced.stream().filter(it -> standing(it) == Standing.IN).count();
    if (!isKnown && !request.replaced().isEmpty() && (replaced.isEmpty() || staying > 1)) {
      return Optional.of((replaced.isEmpty() ? "no node" : "more than one node") + " has the name "
          + request.replaced() + "; the nodes are " + String.join(", ", others.stream().map(Member::name).toList()));
    }
    return others.stream().filter(it -> it.name().equals(request.newcomer().name()) && !replaced.contains(it))
        .findFirst().map(it -> "another node has the name " + it.name() + ": " + it.host() + ":" + it.clientPort()
            + ". Each node needs a name of its own (--name)");
  }
}
