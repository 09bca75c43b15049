package dev.torc.verticles.start;

import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.MemberState;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Topology;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.files.LeftFiles;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.time.FileTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What happens to a node that is no member any more. The others refuse its messages, because it may still hold records
 * that were deleted since. So its files are set aside, and its process ends.
 */
public final class Removal {
  private final NodeConfig config;

  public Removal(NodeConfig config) {
    this.config = config;
  }

  /** The node must be stopped. Returns one line that says where the files are. */
  public String setAside() {
    Path aside = RocksEngine.setLeftFilesAside(config.data(), FileTime.now());
    return "this node has left the cluster; its files are in " + aside;
  }

  /**
   * Runs before the directory is opened, after the other members were asked.
   *
   * @param heard the latest topology that they told
   * @throws StartException if the node was removed while it was off, or if it left earlier
   */
  public void refuseStart(Optional<Topology> heard) {
    if (!NodeIdentity.isIn(config.data())) {
      LeftFiles.in(config.data()).filter(aside -> !config.topology().join()).ifPresent(aside -> {
        throw new StartException("the node of this directory has left its cluster; its files are in " + aside
            + ". torc join adds a new node here. To found another cluster, remove these files");
      });
      return;
    }
    var self = NodeIdentity.inDirectory(config.data()).id();
    if (heard.isPresent() && wasMember(self) && heard.get().epoch() > Topology.FIRST_EPOCH
        && !heard.get().hasMember(self)) {
      throw new StartException("this node was removed from the cluster while it was off: " + setAside()
          + ". torc join adds a new node here");
    }
  }

  private boolean wasMember(NodeId self) {
    List<Member> members = MembersFile.in(config.data());
    return members.stream().anyMatch(member -> member.id().equals(self) && member.state() == MemberState.NORMAL);
  }
}
