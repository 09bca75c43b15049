package dev.torc.verticles.security;

import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Three frames by which the two ends of a peer connection prove to each other that they have the same secret.
 *
 * <pre>
 * caller: magic (4) 1 (1) purpose (1) subject, share (32)
 * callee: magic (4) 2 (1) count, and for each secret that it accepts: share (32) tag (32)
 * caller: magic (4) 3 (1) tag (32)
 * </pre>
 *
 * The shares are those of {@link Cpace}, and are new for each connection. So a recorded handshake proves nothing. A tag
 * covers the sender's role, the purpose and the subject. So it cannot be reflected, or used for something else.
 *
 * <p>
 * A stranger can relay a handshake between two nodes. That gains nothing: the subject of a link names the callee and
 * its address, and all other purposes encrypt their one question and answer ({@link Session}).
 */
public final class Handshake {
  /** The most secrets that a callee accepts in one handshake. */
  public static final int MOST_SECRETS = 8;
  private static final int MAGIC = 0x544f524b;
  private static final int OPENING = 1;
  private static final int REPLY = 2;
  private static final int CONFIRMATION = 3;
  private static final int TAG_BYTES = 32;
  private static final int LONGEST_SUBJECT = 1_000;
  private static final SecureRandom RANDOM = new SecureRandom();

  private Handshake() {}

  /** What the connection is for. */
  public enum Purpose {
    /** Requests between two members. The secret is the cluster key, and the subject names the callee. */
    LINK,
    /** One question, such as that of a new node. The secret is the cluster key. */
    CALL,
    /** A node asks for the cluster key. The subject is a user, and the secret is the hash of its password. */
    LOGIN,
    /** A member hands a key over. The secret is empty until the cluster is closed, and then the key that is renewed. */
    OFFER
  }

  /**
   * The answer of a closed node to a connection that has not proved the key. Nodes of format 6 compare the whole frame,
   * so the texts must not change.
   */
  public enum Demand {
    OF_MEMBER("the cluster admits only nodes that prove its key; upgrade this node"),
    OF_FOUNDER("the founders admit only nodes that prove their key; upgrade this node");

    private final byte[] frame;

    Demand(String text) {
      frame = new ByteWriter(80).text(text).toArray();
    }

    public byte[] encode() {
      return frame.clone();
    }

    /** Empty for any other frame. */
    public static Optional<Demand> in(byte[] frame) {
      return Arrays.equals(frame, OF_MEMBER.frame)
          ? Optional.of(OF_MEMBER)
          : Arrays.equals(frame, OF_FOUNDER.frame) ? Optional.of(OF_FOUNDER) : Optional.empty();
    }
  }

  /** Whether the frame begins like one of a handshake. The rest may be malformed. */
  public static boolean begins(byte[] frame) {
    return frame.length > Integer.BYTES && frame[0] == MAGIC >>> 24 && new ByteReader(frame).i32() == MAGIC;
  }

  private static ByteWriter frame(int kind) {
    return new ByteWriter(128).i32(MAGIC).u8(kind);
  }

  private static ByteReader read(byte[] frame, int kind) {
    var in = new ByteReader(frame);
    if (in.i32() != MAGIC || in.u8() != kind) {
      throw new MalformedException("not step " + kind + " of the handshake for the cluster key");
    }
    return in;
  }

  /** The end that has connected. */
  public static final class Caller {
    private final Cpace exchange;
    private final byte[] opening;

    public Caller(Purpose purpose, String subject, String secret) {
      exchange = new Cpace(secret, RANDOM);
      opening = frame(OPENING).u8(purpose.ordinal()).text(subject).raw(exchange.share(), 0, Cpace.SHARE_BYTES)
          .toArray();
    }

    public byte[] opening() {
      return opening.clone();
    }

    /**
     * Empty if the callee lacks the secret. Otherwise {@link Session#confirmation} is the next frame.
     *
     * @throws MalformedException if the frame is no reply
     */
    public Optional<Session> onReply(byte[] frame) {
      var in = read(frame, REPLY);
      int count = in.u8();
      if (count > MOST_SECRETS || in.remaining() != count * (Cpace.SHARE_BYTES + TAG_BYTES)) {
        throw new MalformedException("a handshake with " + count + " shares in " + frame.length + " bytes");
      }
      for (int i = 0; i < count; i++) {
        var share = in.raw(Cpace.SHARE_BYTES).array();
        var tag = in.raw(TAG_BYTES).array();
        var session = exchange.agree(share).map(point -> new Session(point, opening, share))
            .filter(it -> MessageDigest.isEqual(it.derived("callee"), tag));
        if (session.isPresent()) {
          return session;
        }
      }
      return Optional.empty();
    }
  }

  /** The end that has accepted the connection. */
  public static final class Callee {
    private final byte[] opening;
    private final Purpose purpose;
    private final String subject;
    private final byte[] share;
    private final List<Session> possible = new ArrayList<>();

    /** @throws MalformedException if the frame is no opening */
    public Callee(byte[] opening) {
      this.opening = opening.clone();
      var in = read(opening, OPENING);
      purpose = in.oneOf(Purpose.values());
      subject = in.text();
      share = in.raw(Cpace.SHARE_BYTES).array();
      in.end();
      if (subject.length() > LONGEST_SUBJECT) {
        throw new MalformedException("a handshake with a subject of " + subject.length() + " characters");
      }
    }

    public Purpose purpose() {
      return purpose;
    }

    public String subject() {
      return subject;
    }

    /** @param secrets that the caller may have. Without any, the reply looks like that for one */
    public byte[] reply(List<String> secrets) {
      var tried = secrets.isEmpty() ? List.of(ClusterKey.drawn()) : secrets.stream().limit(MOST_SECRETS).toList();
      var out = frame(REPLY).u8(tried.size());
      for (var secret : tried) {
        var exchange = new Cpace(secret, RANDOM);
        var point = exchange.agree(share).orElseThrow(() -> new MalformedException("a share of low order"));
        possible.add(new Session(point, opening, exchange.share()));
        out.raw(exchange.share(), 0, Cpace.SHARE_BYTES).raw(possible.getLast().derived("callee"), 0, TAG_BYTES);
      }
      return out.toArray();
    }

    /** @throws MalformedException if the caller has proved none of the secrets */
    public Session onConfirmation(byte[] frame) {
      var in = read(frame, CONFIRMATION);
      var tag = in.raw(TAG_BYTES).array();
      in.end();
      return possible.stream().filter(it -> MessageDigest.isEqual(it.derived("caller"), tag)).findFirst()
          .orElseThrow(() -> new MalformedException("a wrong proof"));
    }
  }

  /** The keys that both ends have after a handshake. Each encrypts one message with AES-256-GCM. */
  public static final class Session {
    private static final int GCM_TAG_BITS = 128;
    private static final int NONCE_BYTES = 12;

    private final byte[] key;

    /** The two messages of a session. */
    public enum Part {
      QUESTION,
      ANSWER
    }

    private Session(byte[] point, byte[] opening, byte[] calleeShare) {
      key = Cpace.sha512(Cpace.withLengths(point, opening, calleeShare));
    }

    /** The last frame of the handshake. */
    public byte[] confirmation() {
      return frame(CONFIRMATION).raw(derived("caller"), 0, TAG_BYTES).toArray();
    }

    /** At most once for each part. */
    public byte[] seal(Part part, byte[] message) {
      return crypt(Cipher.ENCRYPT_MODE, part, message);
    }

    /** @throws MalformedException if the other end has not sealed these bytes */
    public byte[] open(Part part, byte[] sealed) {
      if (sealed.length < GCM_TAG_BITS / Byte.SIZE) {
        throw new MalformedException("a message that is not sealed for this connection");
      }
      return crypt(Cipher.DECRYPT_MODE, part, sealed);
    }

    private byte[] crypt(int mode, Part part, byte[] bytes) {
      try {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(derived(part.name()), "AES"),
            new GCMParameterSpec(GCM_TAG_BITS, new byte[NONCE_BYTES]));
        return cipher.doFinal(bytes);
      } catch (GeneralSecurityException forged) {
        throw new MalformedException("a message that is not sealed for this connection");
      }
    }

    private byte[] derived(String use) {
      return SealedDatagrams.derived(key, new byte[TAG_BYTES], use.getBytes(StandardCharsets.US_ASCII));
    }
  }
}
