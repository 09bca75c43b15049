package dev.torc.verticles;

import dev.torc.cluster.message.Member;
import dev.torc.cluster.wire.gossip.JoinRequest;
import java.util.List;
import java.util.Optional;

/**
 * Checks the names in the request of a new node: its own, and that of the member whose place it takes.
 *
 * @param others the members without the new node
 * @param isKnown whether the new node is a member already. It asks again if the first answer was lost
 */
record NewcomerName(JoinRequest request, List<Member> others, boolean isKnown) {
  static NewcomerName of(JoinRequest request, List<Member> members) {
    var others = members.stream().filter(it -> !it.id().equals(request.newcomer().id())).toList();
    return new NewcomerName(request, others, others.size() < members.size());
  }

  /** The members with the name of the replaced one. Without a {@link #refusal} there is one at most. */
  List<Member> replaced() {
    return others.stream().filter(it -> it.name().equals(request.replaced())).toList();
  }

  /** Why the cluster cannot take the node in; empty if it can. */
  Optional<String> refusal() {
    var replaced = replaced();
    if (!isKnown && !request.replaced().isEmpty() && replaced.size() != 1) {
      return Optional.of((replaced.isEmpty() ? "no node" : "more than one node") + " has the name "
          + request.replaced() + "; the nodes are " + String.join(", ", others.stream().map(Member::name).toList()));
    }
    return others.stream().filter(it -> it.name().equals(request.newcomer().name()) && !replaced.contains(it))
        .findFirst().map(it -> "another node has the name " + it.name() + ": " + it.host() + ":" + it.clientPort()
            + ". Each node needs a name of its own (--name)");
  }
}
