package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Piece;
import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.cluster.quorum.operation.Coordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Stores the pieces of a committed batch as hints for a replica that lacks them, one piece after the other. */
final class PieceHints extends Coordination {
  private final NodeId owner;
  private final BatchHeader header;
  private final Iterator<Piece> pieces;
  private final Optional<Spool> spool;

  PieceHints(NodeId owner, BatchHeader header, List<Piece> pieces, long timeoutMillis) {
    super(new ReplyTarget.None(), timeoutMillis);
    this.owner = owner;
    this.header = header;
    this.pieces = pieces.stream().filter(Piece::writes).toList().iterator();
    this.spool = Piece.spoolOf(pieces);
    spool.ifPresent(Spool::retain);
  }

  @Override
  public void onClosed() {
    spool.ifPresent(Spool::release);
  }

  @Override
  public void start(EventContext context) {
    if (!pieces.hasNext()) {
      context.end(this);
      return;
    }
    for (var part : BatchCodec.readPiece(pieces.next().parts().orElse(Bytes.EMPTY))) {
      if (part.isWritten()) {
        var keep = new HintStep.Keep(owner, part.key(), header.committed(part.writes()));
        OutcomeDelivery.keeperOf(part.key(), owner, context).ifPresent(keeper -> context.ask(this, keeper, keep));
      }
    }
    if (openCalls() == 0) {
      context.wakeAfter(this, 1);
    }
  }

  @Override
  public void onWake(EventContext context) {
    start(context);
  }

  @Override
  public void onAnswer(NodeId replica, StoreAnswer answer, EventContext context) {
    if (openCalls() == 0) {
      start(context);
    }
  }

  /** Anti-entropy repairs what has no hint. */
  @Override
  public void onFailure(NodeId replica, Failure failure, EventContext context) {
    if (openCalls() == 0) {
      start(context);
    }
  }

  @Override
  public void onTimeout(EventContext context) {
    context.end(this);
  }
}
