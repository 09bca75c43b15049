package dev.torc.verticles.client.reply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.membership.sentinel.Masters;
import dev.torc.cluster.membership.topology.Balance;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.ServerCommand.Sentinel.Question;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.gossip.ClusterView;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentinelRepliesTest implements Masters.Effects {
  private static final Bytes NAME = Bytes.of("mymaster");
  private static final Member SELF = Member.founding(new NodeId(1), "n1", 1, "host", 7_001, 17_001, "", "", 1);

  private final Masters masters = new Masters(SELF.id(), List.of(NAME), new SplittableRandom(1), this);
  private final SentinelReplies replies = new SentinelReplies(
      new ClusterView(SELF, List.of(SELF), Ring.empty(), List.of(SELF.id()), true, PolicyTable.EMPTY,
          new HealthReport(List.of(), List.of()), () -> Balance.NONE, UserTable.OPEN),
      new LocalEnd("host", false));

  @ParameterizedTest
  @CsvSource(delimiter = ' ', value = {"true master", "false s_down,master"})
  void theListOfMastersShowsTheSameFlagsAsOneMaster(boolean isUp, String flags) {
    var one = (RespValue.MapReply) ask(Question.MASTER, isUp);

    assertThat(one.keysAndValues()).containsSequence(RespValue.bulk("flags"), RespValue.bulk(flags));
    assertThat(ask(Question.MASTERS, isUp)).isEqualTo(RespValue.array(one));
  }

  @Test
  void aMasterThatIsNotUpIsNoReplica() {
    var other = new NodeId(2);
    masters.onTick(new Masters.Outlook(List.of(other), List.of(other), true), new Moment(0, 0));

    assertThat(replica(true)).contains(RespValue.bulk(NodeNames.id(other)));
    assertThat(replica(false)).contains(RespValue.bulk(NodeNames.id(SELF.id())));
  }

  private List<RespValue> replica(boolean isUp) {
    return ((RespValue.MapReply) ((RespValue.Array) ask(Question.REPLICAS, isUp)).items().getFirst()).keysAndValues();
  }

  private RespValue ask(Question question, boolean isUp) {
    return replies.reply(new ServerCommand.Sentinel(question, NAME), masters, node -> isUp, new Moment(0, 0));
  }

  @Override
  public void send(NodeId to, Bytes gossip) {}

  @Override
  public void onSwitch(Bytes name, NodeId from, NodeId to) {}

  @Override
  public void onDeposed() {}

  @Override
  public void onIsolation(boolean isIsolated) {}
}
