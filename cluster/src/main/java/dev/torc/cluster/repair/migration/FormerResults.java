package dev.torc.cluster.repair.migration;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.MalformedException;

/** Skips the results of commands that formats 1 and 2 stored in the state of an acceptor. They name no length. */
final class FormerResults {

  /** The id of a session, and the number of a request or of the first one that is kept. */
  private static final int REQUEST_BYTES = 3 * Long.BYTES;

  private FormerResults() {}

  /** Those beside an accepted value. */
  static void skipSessions(ByteReader in) {
    for (int left = in.count(1); left > 0; left--) {
      in.raw(REQUEST_BYTES);
      skipAll(Long.BYTES, in);
    }
  }

  /** Those beside the write of a commit. */
  static void skipKeptResults(ByteReader in) {
    skipAll(REQUEST_BYTES, in);
  }

  private static void skipAll(int headBytes, ByteReader in) {
    for (int left = in.count(1); left > 0; left--) {
      in.raw(headBytes);
      int kind = in.u8();
      switch (kind) {
        case 1 -> {
          in.u8();
          in.optional(ByteReader::bytes);
        }
        case 2 -> in.i64();
        case 3, 4 -> in.bytes();
        case 5 -> in.all(each -> each.optional(ByteReader::i64));
        case 7 -> Key.read(in);
        default -> throw new MalformedException("a result of format 2 of kind " + kind);
      }
    }
  }
}
