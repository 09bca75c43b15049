package dev.torc.cluster.quorum.session;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.network.message.ElementProof;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.network.wire.bytes.SealedText;
import dev.torc.cluster.network.wire.record.CausalityCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * A session as text. A client takes it to another connection, possibly on another node. It is a {@link SealedText} of
 * at most {@link #MAX_CHARS} bytes. It expires, because the session's guarantees depend on data that may be reaped.
 *
 * <pre>
 * made (8, wall ms) greatest hlc (8) buckets (8) weak buckets (8) count key … proof …
 * key = place (8) check (4) on quorum (1) whole (1) on replica (1) context
 * proof = flags (1) [count holder (8) …] [fingerprint (8)]
 * </pre>
 *
 * The most recently used keys come first. The keys that do not fit are represented by their buckets. Each key has a
 * proof for its elements, unless a program has kept the token from format 4 or earlier.
 */
public final class SessionToken {
  public static final int MAX_CHARS = 8 * 1024;
  private static final int MAX_BODY_BYTES = MAX_CHARS / 4 * 3 - 64;
  private static final int KEY_BYTES = 16;
  private static final int MAX_PROOF_BYTES = 10 + Long.BYTES * Terms.MAX_REPLICAS;

  /** The flags of a proof. */
  private static final int NEEDED = 1;
  private static final int ON_QUORUM = 2;
  private static final int WITH_HOLDERS = 4;
  private static final int WITH_MAJORITY = 8;
  private static final int WITH_FINGERPRINT = 16;

  private SessionToken() {}

  /** The result of reading a token. */
  public sealed interface Reading {}

  public record Good(Session session) implements Reading {}

  /** @param error what is wrong with the token */
  public record Bad(String error) implements Reading {}

  public static Bytes write(Session session, long wallMillis) {
    var proofs = new ByteWriter(Session.MAX_KEYS);
    var told = Session.of(session.quorumBuckets(), session.weakBuckets(), session.greatestHlc());
    var entries = new ByteWriter(1024);
    int count = 0;
    for (var entry : new ArrayList<>(session.keys().entrySet()).reversed()) {
      var id = entry.getKey();
      var seen = entry.getValue();
      var bytes = new ByteWriter(64).i64(id.place()).i32(id.check())
          .bool(seen.isOnQuorum()).bool(seen.isWhole())
          .bool(seen.isOnReplica());
      CausalityCodec.writeContext(seen.context(), bytes);
      if (entries.size() + bytes.size() + proofs.size() + MAX_PROOF_BYTES <= MAX_BODY_BYTES) {
        write(seen.elements(), proofs);
        entries.raw(bytes.buffer(), 0, bytes.size());
        count++;
      } else {
        told.forget(id, seen.isAllOnQuorum());
      }
    }
    var body = new ByteWriter(64 + entries.size()).i64(wallMillis).i64(told.greatestHlc()).i64(told.quorumBuckets())
        .i64(told.weakBuckets()).varint(count).raw(entries.buffer(), 0, entries.size())
        .raw(proofs.buffer(), 0, proofs.size());
    return SealedText.write(SealedText.Kind.SESSION, body, Bytes.EMPTY);
  }

  private static void write(ElementProof proof, ByteWriter out) {
    out.u8((proof.isNeeded() ? NEEDED : 0) | (proof.isOnQuorum() ? ON_QUORUM : 0)
        | (proof.holders().isEmpty() ? 0 : WITH_HOLDERS) | (proof.withMajority() ? WITH_MAJORITY : 0)
        | (proof.fingerprint() != 0 ? WITH_FINGERPRINT : 0));
    if (!proof.holders().isEmpty()) {
      out.all(proof.holders(), (holder, to) -> to.i64(holder.value()));
    }
    if (proof.fingerprint() != 0) {
      out.i64(proof.fingerprint());
    }
  }

  private static ElementProof readProof(ByteReader in) {
    int flags = in.below(2 * WITH_FINGERPRINT);
    var holders = (flags & WITH_HOLDERS) == 0 ? List.<NodeId>of() : in.all(Long.BYTES, from -> new NodeId(from.i64()));
    if (holders.size() > Terms.MAX_REPLICAS) {
      throw new MalformedException("a proof with " + holders.size() + " holders");
    }
    return new ElementProof((flags & NEEDED) != 0, holders, (flags & WITH_MAJORITY) != 0,
        (flags & WITH_FINGERPRINT) == 0 ? 0 : in.i64(),
        (flags & ON_QUORUM) != 0);
  }

  /**
   * Never throws, whatever the text is.
   *
   * @param maxAgeMillis the maximum age of a token
   * @param maxSkewMillis how far ahead another node's clock may be
   */
  public static Reading read(Bytes text, long wallMillis, long maxAgeMillis, long maxSkewMillis) {
    try {
      var in = SealedText.read(SealedText.Kind.SESSION, text, Bytes.EMPTY);
      long made = in.i64();
      long hlc = in.i64();
      long latest = wallMillis + maxSkewMillis;
      if (made > latest || hlc < 0 || Hlc.millis(hlc) > latest) {
        return new Bad("the session token is further ahead than the clocks may differ (clock.max-skew)");
      }
      if (made < wallMillis - maxAgeMillis) {
        return new Bad("the session token has expired: it is " + age(made < 0 ? wallMillis : wallMillis - made)
            + " old, allowed is " + age(maxAgeMillis) + " (session.max-age)");
      }
      return new Good(read(Session.of(in.i64(), in.i64(), hlc), in));
    } catch (MalformedException malformed) {
      return new Bad(malformed.getMessage());
    }
  }

  private static Session read(Session session, ByteReader in) {
    int count = in.count(KEY_BYTES);
    if (count > Session.MAX_KEYS) {
      throw new MalformedException("a session of " + count + " keys");
    }
    var ids = new ArrayList<KeyId>(count);
    var seen = new ArrayList<Session.Seen>(count);
    for (int i = 0; i < count; i++) {
      ids.add(new KeyId(in.i64(), in.i32()));
      boolean isOnQuorum = in.bool();
      boolean isWhole = in.bool();
      boolean isOnReplica = in.bool();
      seen.add(new Session.Seen(CausalityCodec.readContext(in), isOnQuorum, isWhole, isOnReplica,
          ElementProof.of(isOnQuorum)));
    }
    if (in.remaining() > 0) {
      seen.replaceAll(
          it -> new Session.Seen(it.context(), it.isOnQuorum(), it.isWhole(), it.isOnReplica(), readProof(in)));
    }
    in.end();
    for (int i = count - 1; i >= 0; i--) {
      session.put(ids.get(i), seen.get(i));
    }
    return session;
  }

  /** For error texts: {@code 90 s}, {@code 45 min}, {@code 2 h}. */
  private static String age(long millis) {
    long seconds = millis / 1000;
    return seconds < 120
        ? seconds + " s"
        : seconds < 7200 && seconds % 3600 != 0
            ? seconds / 60 + " min"
            : seconds / 3600 + " h";
  }
}
