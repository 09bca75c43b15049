package dev.torc.cluster.membership.start;

import dev.torc.cluster.membership.Address;
import dev.torc.cluster.message.Member;
import java.util.List;

/**
 * What the configuration says about a start.
 *
 * @param cluster the cluster's name
 * @param address at which other nodes reach this one
 * @param joins whether a node that is no member asks its seeds to take it in. Otherwise it founds a cluster
 */
public record StartConfig(String cluster, String name, Address address, List<Address> seeds, boolean joins) {
  public StartConfig {
    seeds = List.copyOf(seeds);
  }

  /** No other node can be such a member, because no other node can listen at that address. */
  boolean describes(Member member) {
    return member.name().equals(name) && Address.of(member).equals(address);
  }
}
