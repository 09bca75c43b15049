package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;

/**
 * The binary form of comparisons of trees. It does not contain the slots, because both nodes get them from the ring.
 */
final class TreeCodec {
  private static final int COMPARE = 1;
  private static final int DIGESTS = 2;
  private static final int DIGESTS_OF_PART = 3;
  private static final int DIVIDE = 4;

  private static final int COMPARED = 1;
  private static final int DIGESTED = 2;
  private static final int DIVIDED = 3;

  private TreeCodec() {}

  static void write(TreeStep step, ByteWriter out) {
    switch (step) {
      case TreeStep.Compare compare -> {
        writeScope(compare.scope(), out.u8(COMPARE));
        out.all(compare.nodes(), (shown, to) -> to.varint(shown.node()).i64(shown.hash()));
      }
      case TreeStep.Digests rest when rest.to().equals(TreeNodes.to(rest.leaf())) -> writeBegin(rest, out.u8(DIGESTS));
      case TreeStep.Digests part -> StepCodec.writePoint(part.to(), writeBegin(part, out.u8(DIGESTS_OF_PART)));
      case TreeStep.Divide it ->
        StepCodec.writePoint(it.part().to(), writeBegin(it.part(), out.u8(DIVIDE))).i64(it.sum());
    }
  }

  private static ByteWriter writeBegin(TreeStep.Digests part, ByteWriter out) {
    writeScope(part.scope(), out);
    return out.varint(part.leaf()).i64(part.from().position());
  }

  /** A comparison comes without its slots. */
  static TreeStep readStep(ByteReader in) {
    int kind = in.u8();
    var scope = new TreeStep.Scope(new NodeId(in.i64()), in.i64(), in.i64(), in.u8());
    return switch (kind) {
      case COMPARE -> readCompare(scope, in);
      case DIGESTS -> readRest(scope, in);
      case DIGESTS_OF_PART -> readPart(scope, in);
      case DIVIDE -> new TreeStep.Divide(readPart(scope, in), in.i64());
      default -> throw new MalformedException("a step on trees of kind " + kind);
    };
  }

  private static TreeStep.Digests readRest(TreeStep.Scope scope, ByteReader in) {
    int leaf = in.intVarint();
    return new TreeStep.Digests(scope, leaf, new ScanPoint(slot(leaf), in.i64()));
  }

  private static TreeStep.Digests readPart(TreeStep.Scope scope, ByteReader in) {
    var rest = readRest(scope, in);
    return rest.between(rest.from(), StepCodec.readPoint(in));
  }

  private static int slot(int leaf) {
    return TreeNodes.isNode(leaf) && TreeNodes.isLeaf(leaf) ? TreeNodes.slot(leaf) : -1;
  }

  private static TreeStep readCompare(TreeStep.Scope scope, ByteReader in) {
    var nodes = in.all(9, each -> new TreeStep.Shown(each.intVarint(), each.i64()));
    return new TreeStep.Compare(scope, SlotSet.NONE, nodes);
  }

  static void write(TreeAnswer answer, ByteWriter out) {
    switch (answer) {
      case TreeAnswer.Compared compared -> out.u8(COMPARED).all(compared.nodes(), (differing, to) -> {
        to.varint(differing.node());
        differing.children().forEach(to::i64);
      });
      case TreeAnswer.Digested digested -> {
        out.u8(DIGESTED).all(digested.keys(), (digest, to) -> to.put(digest.key()).i64(digest.hash()));
        StepCodec.writePoint(digested.next(), out);
      }
      case TreeAnswer.Divided divided ->
        out.u8(DIVIDED).all(divided.spans(), (span, to) -> StepCodec.writePoint(span.to(), to).i64(span.sum()));
    }
  }

  static StoreAnswer readAnswer(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case COMPARED -> new TreeAnswer.Compared(in.all(TreeCodec::readDiffering));
      case DIGESTED -> {
        var keys = in.all(9, each -> new TreeAnswer.Digest(Key.read(each), each.i64()));
        yield new TreeAnswer.Digested(keys, StepCodec.readPoint(in));
      }
      case DIVIDED ->
        new TreeAnswer.Divided(in.all(18, each -> new TreeAnswer.Span(StepCodec.readPoint(each), each.i64())));
      default -> throw new MalformedException("an answer on trees of kind " + kind);
    };
  }

  private static TreeAnswer.Differing readDiffering(ByteReader in) {
    int node = in.intVarint();
    if (!TreeNodes.isNode(node)) {
      throw new MalformedException("no node of a tree: " + node);
    }
    var children = new ArrayList<Long>();
    for (int child = 0; child < TreeNodes.FAN_OUT && !TreeNodes.isLeaf(node); child++) {
      children.add(in.i64());
    }
    return new TreeAnswer.Differing(node, children);
  }

  private static void writeScope(TreeStep.Scope scope, ByteWriter out) {
    out.i64(scope.asker().value()).i64(scope.ring()).i64(scope.partition()).u8(scope.replicas());
  }
}
