package dev.torc.verticles.client.reply;

import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.membership.topology.Balance;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.verticles.gossip.ClusterView;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The topology as text: one line with the epoch, and one for each change in progress. */
public final class TopologyText {
  private static final long SMALL_BYTES = 64 << 20;

  private TopologyText() {}

  /** @param council why the council cannot vote; empty if it can */
  public static String of(ClusterView view, Optional<String> council, long bytesPerSecond) {
    if (view.ring().topology().isEmpty()) {
      return view.isFormed() ? "epoch 1, " + view.ring().members().size() + " members\n" : "the cluster is forming\n";
    }
    var topology = view.ring().topology().get();
    var text = new StringBuilder("epoch ").append(topology.epoch()).append(", ").append(topology.members().size())
        .append(topology.members().size() == 1 ? " member" : " members").append(", N = ")
        .append(topology.terms().copies()).append(", council ")
        .append(topology.council().stream().map(Seat::node).map(view::name).sorted().collect(Collectors.joining(" ")))
        .append('\n');
    for (var part : view.balance().parts()) {
      if (part.member().isChanging() || !part.member().isIn()) {
        text.append(view.name(part.member().id())).append(' ').append(progress(part)).append('\n');
      }
    }
    topology.members().stream()
        .filter(member -> view.balance().slotsLeft() > 0 || !member.isIn())
        .filter(member -> !member.isDead() && !view.isAlive(member.id()))
        .forEach(member -> text.append(down(uniqueName(member, view), member)).append('\n'));
    council.ifPresent(trouble -> text.append("advice: ").append(trouble).append('\n'));
    view.advice().forEach(advice -> text.append("advice: ").append(advice.text()).append('\n'));
    int left = view.balance().slotsLeft();
    return text
        .append(left == 0 ? "all slots are where they belong" : count(left) + " of 16,384 slots are still to move")
        .append(left == 0
            ? ""
            : rest(view, topology.terms().maxBytesPerSecond() == 0
                ? bytesPerSecond
                : topology.terms().maxBytesPerSecond()))
        .append('\n').toString();
  }

  /** The bytes to copy, and their time at a fixed pace. Empty if the nodes hold next to nothing. */
  private static String rest(ClusterView view, long bytesPerSecond) {
    var parts = view.balance().parts();
    double held = parts.stream().mapToInt(Balance.Part::held).sum();
    double ofSlot = view.members().stream().mapToLong(member -> member.load().diskBytes()).sum() / Math.max(1, held);
    long all = Math.round(ofSlot * parts.stream().mapToInt(Balance.Part::coming).sum());
    long most = Math.round(ofSlot * parts.stream().mapToInt(Balance.Part::coming).max().orElse(0));
    if (all < SMALL_BYTES) {
      return "";
    }
    return bytesPerSecond == ByteRate.UNLIMITED
        ? String.format(Locale.ROOT, ": %.1f GB", all / 1e9)
        : String.format(Locale.ROOT, ": %.1f GB, about %d min at full pace", all / 1e9,
            most / bytesPerSecond / 60 + 1);
  }

  /** The id if a replacement has the same name, because a command would take the name for that one. */
  private static String uniqueName(TopologyMember member, ClusterView view) {
    var name = view.name(member.id());
    return view.ringMembers().stream().filter(it -> it.name().equals(name)).count() > 1 ? member.id().toString() : name;
  }

  private static String down(String name, TopologyMember member) {
    return name + " is down, so its slots do not move. Start it, or run: "
        + (isNew(member) && member.isIn() ? "torc topology cancel " : "torc remove ") + name;
  }

  private static boolean isNew(TopologyMember member) {
    return member.before().filter(before -> before.standing() == TopologyMember.Standing.OUT).isPresent();
  }

  private static String progress(Balance.Part part) {
    int all = part.held() + part.coming();
    return switch (part.member().standing()) {
      case IN -> change(part.member()) + ": it holds " + count(part.held()) + " of " + count(all) + " slots";
      case OUT -> "leaves: it still holds " + count(part.held()) + " slots";
      case DEAD -> "is replaced: " + count(part.held()) + " of its slots have no new node yet";
    };
  }

  private static String change(TopologyMember member) {
    return member.isReturning() ? "returns to its earlier share" : isNew(member) ? "joins" : "changes its share";
  }

  private static String count(int number) {
    return String.format(Locale.ROOT, "%,d", number);
  }
}
