package dev.torc.cluster.wire;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.MalformedException;
import java.util.List;

/**
 * Skips what only format 2 has: the steps and requests of CASPaxos, of its transactions and of its reaping. These forms
 * name no length. So the other parts of a message can only be read behind them.
 *
 * <p>
 * A <em>shape</em> has a letter for each field: {@code 1}, {@code 4} and {@code 8} for so many bytes, {@code x} for 16,
 * {@code n} a variable-length number, {@code b} bytes with their length, {@code k} a key, {@code c} a content,
 * {@code r} a record, {@code v} a version vector, {@code u} a client's context, {@code p} a past, {@code t} terms,
 * {@code R} a result, {@code L} a lock or none, {@code W} the write of a commit, {@code C} a change, {@code S} a step
 * of a transaction, {@code T} a transaction. {@code ?(…)} is there if a flag says so, and {@code *(…)} as often as a
 * count says.
 */
public final class RetiredForms {
  private static final int ACCEPTOR = 5;
  private static final int REAP = 8;
  private static final int ON_SLOT = 21;
  private static final int AT_EPOCH = 22;

  private static final String SESSIONS = "*(x8*(8R))";
  private static final String KEPT_RESULTS = "*(x8R)";
  /** The following lists have a shape for each kind, and an empty one for a kind that does not exist. */
  private static final List<String> ACCEPTOR_STEPS = List.of("", "k81x", "k81xr" + SESSIONS + "L*(x*(W))x1", "k81",
      "k81x");
  private static final List<String> REAP_STEPS = List.of("", "k8", "krx", "kx", "k8p");
  private static final List<String> RESULTS = List.of("", "1?(b)", "8", "b", "b", "*(?(8))", "", "k");
  private static final List<String> LOCKS = List.of(" ", "xk8", "xk81xxv");
  private static final List<String> CHANGES = List.of(" ", "c11b1", "1b1", "8", "4b", "b4", "8b4", "841", "1", "uc1",
      " ", "4*(111x1)", "b", "S", "vC", "8", "841", "x181");
  private static final List<String> LOCK_STEPS = List.of("", "xxk18*(x)", "x?(x)?(c)*(W)" + KEPT_RESULTS,
      "x?(x)?(c)" + KEPT_RESULTS, "xx", "x");
  private static final List<String> TRANSACTIONS = List.of("", "*(b)", "1", "1", "bn1");
  private static final List<String> REQUESTS = List.of("", "", "kCx81t", "*(k)Tt", "*(k1)Tt?(x81)", "", "k111t");
  /** A change of an element contains another change. */
  private static final int MOST_DEPTH = 8;

  private RetiredForms() {}

  /** Skips the results that are stored with an accepted value. */
  public static void skipSessions(ByteReader in) {
    skip(SESSIONS, in, 0);
  }

  /** Skips the results that are stored with the write of a commit. */
  public static void skipKeptResults(ByteReader in) {
    skip(KEPT_RESULTS, in, 0);
  }

  /** Skips the locks that a node of format 2 reports beside the answer to a read. */
  static void skipLocks(ByteReader in) {
    skip("*(L)", in, 0);
  }

  /** Skips the next step if it is one of these. Otherwise the reader stays where it is. */
  static boolean skipsStep(ByteReader in) {
    int start = in.position();
    if (in.peek() == AT_EPOCH) {
      in.raw(1 + Long.BYTES);
    }
    var shape = switch (in.u8()) {
      case ACCEPTOR -> of(ACCEPTOR_STEPS, in);
      case REAP -> of(REAP_STEPS, in);
      // The listing of acceptors, and the two steps that raise the floor of a slot.
      case ON_SLOT -> switch (in.u8()) {
        case 2 -> "4118n";
        case 3, 13 -> "118x";
        default -> "";
      };
      default -> "";
    };
    if (shape.isEmpty()) {
      in.returnTo(start);
    }
    skip(shape, in, 0);
    return !shape.isEmpty();
  }

  /** The same for a forwarded request. */
  static boolean skipsRequest(ByteReader in) {
    boolean isRetired = in.peek() < REQUESTS.size() && !REQUESTS.get(in.peek()).isEmpty();
    if (isRetired) {
      skip(of(REQUESTS, in), in, 0);
    }
    return isRetired;
  }

  private static String of(List<String> shapes, ByteReader in) {
    int kind = in.u8();
    if (kind >= shapes.size() || shapes.get(kind).isEmpty()) {
      throw new MalformedException("a part of format 2 of kind " + kind);
    }
    return shapes.get(kind);
  }

  private static void skip(String shape, ByteReader in, int depth) {
    if (depth > MOST_DEPTH) {
      throw new MalformedException("a part of format 2 that is nested more than " + MOST_DEPTH + " times");
    }
    for (int at = 0; at < shape.length(); at++) {
      char field = shape.charAt(at);
      if (field == '?' || field == '*') {
        int end = closing(shape, at + 1);
        for (int times = field == '*' ? in.count(1) : in.bool() ? 1 : 0; times > 0; times--) {
          skip(shape.substring(at + 2, end), in, depth);
        }
        at = end;
      } else {
        skip(field, in, depth + 1);
      }
    }
  }

  private static int closing(String shape, int opening) {
    int at = opening;
    for (int open = 1; open > 0; open += shape.charAt(at) == '(' ? 1 : shape.charAt(at) == ')' ? -1 : 0) {
      at++;
    }
    return at;
  }

  private static void skip(char field, ByteReader in, int depth) {
    switch (field) {
      case '1', '4', '8' -> in.raw(field - '0');
      case 'x' -> in.raw(2 * Long.BYTES);
      case 'n' -> in.varint();
      case 'b' -> in.bytes();
      case 'k' -> Key.read(in);
      case 'c' -> RecordCodec.readContent(in);
      case 'r' -> RecordCodec.read(in);
      case 'v' -> RecordCodec.readVersion(in);
      case 'u' -> skip("v?(x)", in, depth);
      case 'p' -> RecordCodec.readPast(in);
      case 't' -> skip("b1n", in, depth);
      case 'R' -> skip(of(RESULTS, in), in, depth);
      case 'L' -> skip(of(LOCKS, in), in, depth);
      case 'C' -> skip(of(CHANGES, in), in, depth);
      case 'S' -> skip(of(LOCK_STEPS, in), in, depth);
      case 'T' -> skip(of(TRANSACTIONS, in), in, depth);
      case 'W' -> {
        Key.read(in);
        int parts = in.u8();
        skip(((parts & 1) == 0 ? "" : "c") + ((parts & 2) == 0 ? "" : "x1") + ((parts & 4) == 0 ? "" : KEPT_RESULTS),
            in,
            depth);
      }
      default -> {
        // A space: the kind has no fields.
      }
    }
  }
}
