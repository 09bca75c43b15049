package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.Copies;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Placement;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.network.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * What an operator should do before the cluster runs out of something.
 *
 * @param text one line that names the reason and the remedy
 * @param nodes how many nodes to add; 0 if that is not the remedy
 */
public record Advice(Reason reason, String text, int nodes) {
  public enum Reason {
    DISK,
    LOAD,
    SHARE,
    REPLICAS,
    ZONES,
    PLACEMENT
  }

  private static final double FULL = 0.70;
  private static final double WELL_FILLED = 0.60;
  private static final int SOON_DAYS = 14;
  private static final int BUSY_PERCENT = 60;
  private static final double OFF_SHARE = 0.30;
  /** With fewer keys for each node, differences are chance. */
  private static final long MANY_KEYS = 100_000;

  /**
   * @param members those that are to hold slots
   * @param copies N
   * @param balance the slots that each member holds. While slots are still to move, the shares are not final
   */
  public static List<Advice> of(List<Member> members, Copies copies, Balance balance) {
    var advice = new ArrayList<Advice>();
    disk(members, advice);
    load(members, advice);
    replicas(members, copies, advice);
    zones(members, copies, advice);
    if (balance.slotsLeft() == 0) {
      shares(members, copies, balance, advice);
      placement(balance.parts().stream().map(part -> part.member().place()).toList(), copies, advice);
    }
    return List.copyOf(advice);
  }

  /** The number of nodes that the cluster should have. */
  public static int wantedNodes(List<Member> members, List<Advice> advice) {
    return members.size() + advice.stream().mapToInt(Advice::nodes).max().orElse(0);
  }

  private static void disk(List<Member> members, List<Advice> advice) {
    double used = 0;
    double all = 0;
    Member fullest = null;
    for (var member : members) {
      used += member.load().diskBytes();
      all += capacity(member);
      fullest = fullest == null || fill(member) > fill(fullest) ? member : fullest;
    }
    if (fullest == null || all == 0) {
      return;
    }
    int days = members.stream().mapToInt(member -> member.load().room().daysLeft()).filter(it -> it > 0).min()
        .orElse(0);
    boolean isSoon = days > 0 && days <= SOON_DAYS;
    if (fill(fullest) > FULL || isSoon) {
      int wanted = (int) Math.ceil(used / (WELL_FILLED * all / members.size()));
      int more = Math.max(1, wanted - members.size());
      advice.add(new Advice(Reason.DISK, String.format(Locale.ROOT, "disk of %s is %.0f %% full%s: add %s",
          fullest.name(), 100 * fill(fullest), isSoon ? ", 85 % in " + days + (days == 1 ? " day" : " days") : "",
          nodes(more)), more));
    }
  }

  private static double capacity(Member member) {
    long usable = member.load().room().usableBytes();
    return usable == 0 ? 0 : usable + member.load().diskBytes();
  }

  private static double fill(Member member) {
    return capacity(member) == 0 ? 0 : member.load().diskBytes() / capacity(member);
  }

  private static void load(List<Member> members, List<Advice> advice) {
    members.stream().filter(member -> member.load().room().busyPercent() > BUSY_PERCENT).findFirst()
        .ifPresent(busy -> advice.add(new Advice(Reason.LOAD, "storage of " + busy.name() + " was busy for "
            + busy.load().room().busyPercent() + " % of the last hour: add 1 node", 1)));
  }

  private static void replicas(List<Member> members, Copies copies, List<Advice> advice) {
    if (copies.isSpread()) {
      replicas(members, copies.total(), "", advice);
    } else {
      members.stream().map(Member::dataCenter).distinct().sorted().forEach(center -> {
        var there = members.stream().filter(member -> member.dataCenter().equals(center)).toList();
        if (copies.in(center) > 0) {
          replicas(there, copies.in(center), " in " + center, advice);
        } else if (!copies.isLost(center)) {
          advice.add(new Advice(Reason.REPLICAS, center + " has " + nodes(there.size())
              + " and no replicas: torc replicas " + center + " N", 0));
        }
      });
    }
  }

  /** A single node alone is a choice. */
  private static void replicas(List<Member> members, int replicas, String where, List<Advice> advice) {
    if (members.size() > 1 && members.size() < replicas) {
      int more = replicas - members.size();
      advice.add(new Advice(Reason.REPLICAS, "each key has " + members.size() + " of " + replicas + " replicas" + where
          + ": add " + nodes(more), more));
    }
  }

  /** One zone alone is a choice. Two of them are usually a third one that is missing. */
  private static void zones(List<Member> members, Copies copies, List<Advice> advice) {
    int replicas = copies.total();
    long zones = members.stream().map(member -> member.dataCenter() + "/" + member.zone()).distinct().count();
    if (copies.isSpread() && zones > 1 && zones < replicas && members.size() >= replicas) {
      advice.add(new Advice(Reason.ZONES, "there are " + zones + " zones for " + replicas
          + " replicas, so the loss of one can stop a quorum: add a node in another zone", 0));
    }
  }

  /** While a zone has a single node, each placement gives that node all keys. */
  private static void placement(List<RingMember> places, Copies copies, List<Advice> advice) {
    places.stream().map(RingMember::dataCenter).distinct().filter(center -> copies.in(center) > 0).forEach(center -> {
      var suiting = Placement.suiting(center, places, copies);
      long nodes = places.stream().filter(it -> copies.isSpread() || it.dataCenter().equals(center)).count();
      var line = new Advice(Reason.PLACEMENT, suiting == Placement.ZONES
          ? "placement by zones would share data and load more evenly: torc topology placement zones"
          : "placement by zones needs as many zones as replicas to share data evenly: torc topology placement ring", 0);
      if (suiting != Placement.in(center, places) && nodes >= 2L * copies.in(center) && !advice.contains(line)) {
        advice.add(line);
      }
    });
  }

  /**
   * Nodes are compared within their data centre if it has its own N. The keys of a policy with another N are spread
   * over the data centres in other proportions.
   */
  private static void shares(List<Member> members, Copies copies, Balance balance, List<Advice> advice) {
    var groups = new TreeMap<String, List<Member>>();
    members.forEach(member -> groups
        .computeIfAbsent(copies.isSpread() ? "" : member.dataCenter(), center -> new ArrayList<>()).add(member));
    groups.values().forEach(group -> shares(group, balance, advice));
  }

  /** The share of a node is its part of the slots. That part follows from its weight, its zone and N. */
  private static void shares(List<Member> members, Balance balance, List<Advice> advice) {
    var held = new TreeMap<NodeId, Integer>();
    balance.parts().forEach(part -> held.put(part.member().id(), part.held()));
    double keys = members.stream().mapToLong(member -> member.load().keys()).sum();
    double slots = members.stream().mapToInt(member -> held.getOrDefault(member.id(), 0)).sum();
    for (var member : members) {
      double usual = keys * held.getOrDefault(member.id(), 0) / slots;
      double off = member.load().keys() / usual - 1;
      if (usual > MANY_KEYS && Math.abs(off) > OFF_SHARE) {
        advice.add(new Advice(Reason.SHARE, String.format(Locale.ROOT,
            "%s holds %.0f %% %s keys than its share: change its weight", member.name(), 100 * Math.abs(off),
            off > 0 ? "more" : "fewer"), 0));
      }
    }
  }

  private static String nodes(int count) {
    return count + (count == 1 ? " node" : " nodes");
  }
}
