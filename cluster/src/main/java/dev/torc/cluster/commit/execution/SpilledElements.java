package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The written elements of one key that go to a {@link Spool}, those of one piece at a time. */
final class SpilledElements {
  private final Spool spool;
  private final List<Spool.Part> parts = new ArrayList<>();
  private final List<Element> waiting = new ArrayList<>();
  private long waitingBytes;
  /** Null before the first element. */
  private Element last;

  SpilledElements(Spool spool) {
    this.spool = spool;
  }

  void add(Element element) {
    if (last != null) {
      waiting.add(last);
      waitingBytes += last.id().size() + last.record().valueBytes();
    }
    last = element;
    if (waiting.size() == PieceWriter.PIECE_UNITS || waitingBytes >= PieceWriter.PIECE_BYTES) {
      sortWaiting();
      var out = new ByteWriter(Math.clamp(waitingBytes, PieceWriter.PIECE_BYTES, Integer.MAX_VALUE));
      RecordCodec.writeElements(waiting, out);
      parts.add(spool.append(Bytes.of(out.toArray())));
      waiting.clear();
      waitingBytes = 0;
    }
  }

  private void sortWaiting() {
    waiting.sort(Comparator.comparing(Element::id));
  }

  List<Spool.Part> parts() {
    return parts;
  }

  /** Those that fill no piece, sorted by id. */
  List<Element> waiting() {
    sortWaiting();
    return waiting;
  }

  /**
   * It goes with the record of the key and the other writes. A disk that is nearly full judges each piece, and would
   * refuse these without a removal.
   */
  Element last() {
    return last;
  }
}
