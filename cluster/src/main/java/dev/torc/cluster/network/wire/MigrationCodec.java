package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MigrationAnswer;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/** The binary form of {@link MigrationStep}s and their answers. */
final class MigrationCodec {
  private static final int OPEN = 1;
  private static final int STATE = 2;

  private MigrationCodec() {}

  static void write(MigrationStep step, ByteWriter out) {
    switch (step) {
      case MigrationStep.ListOpen list -> out.u8(OPEN);
      case MigrationStep.Advance advance -> out.u8(STATE).put(advance.key()).bytes(advance.state());
      case MigrationStep.Drop own -> throw new IllegalArgumentException("a drop is for a node's own store");
    }
  }

  static MigrationStep readStep(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case OPEN -> new MigrationStep.ListOpen();
      case STATE -> new MigrationStep.Advance(Key.read(in), in.bytes());
      default -> throw new MalformedException("a step of the migration of kind " + kind);
    };
  }

  static void write(MigrationAnswer answer, ByteWriter out) {
    switch (answer) {
      case MigrationAnswer.Open open -> out.u8(OPEN).all(open.keys(), Key::write).bool(open.hasReadAll());
      case MigrationAnswer.Held held -> RecordCodec.write(held.record(), out.u8(STATE).bytes(held.state()));
    }
  }

  static MigrationAnswer readAnswer(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case OPEN -> new MigrationAnswer.Open(in.all(Key::read), in.bool());
      case STATE -> new MigrationAnswer.Held(in.bytes(), RecordCodec.read(in));
      default -> throw new MalformedException("an answer of the migration of kind " + kind);
    };
  }
}
