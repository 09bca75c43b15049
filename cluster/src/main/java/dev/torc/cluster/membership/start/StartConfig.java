package dev.torc.cluster.membership.start;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.network.message.Member;
import java.util.List;
import java.util.Optional;

/**
 * What the configuration says about a start.
 *
 * @param cluster the cluster's name
 * @param address at which other nodes reach this one
 * @param joins whether a node that is no member asks its seeds to take it in. Otherwise it founds a cluster
 * @param restoresWith the other founders, if this one is to begin from a backup
 * @param policies the configured ones
 */
public record StartConfig(String cluster, String name, Address address, List<Address> seeds, boolean joins,
    Optional<List<Address>> restoresWith, PolicyTable policies) {
  public StartConfig {
    seeds = List.copyOf(seeds);
  }

  /** This node has been such a member, unless another process still runs with these settings. */
  boolean describes(Member member) {
    return member.name().equals(name) && Address.of(member).equals(address);
  }
}
