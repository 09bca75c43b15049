package dev.torc.verticles.security;

import dev.torc.protocol.binary.MalformedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and authenticates datagrams with the {@link ClusterKey}. A sealed datagram is:
 *
 * <pre>
 * 0 (1 byte) sender (16) number (8) AES-256-GCM of: wall time in ms (8), the datagram; tag (16)
 * </pre>
 *
 * The sender is a random number that each process draws. It gives the process a key of its own, by HKDF-SHA256 with the
 * secret. So two processes never use the same key with the same number, which is the nonce.
 *
 * <p>
 * A receiver accepts each number of a sender once, and no datagram whose time is far from its own. So a datagram that
 * was recorded and is sent again has no effect, also after a restart of the receiver. For one thread.
 */
public final class SealedDatagrams {
  /** By how much a sealed datagram is longer. */
  public static final int EXTRA_BYTES = 1 + 16 + 8 + 8 + 16;
  /** Clocks of nodes differ by less, or the nodes do not serve. */
  static final long OLDEST_MILLIS = 300_000;
  private static final int MARK = 0;
  private static final int SENDER_BYTES = 16;
  private static final int HEAD_BYTES = 1 + SENDER_BYTES + Long.BYTES;
  private static final int KEY_BYTES = 32;
  private static final int TAG_BITS = 128;
  private static final int NONCE_BYTES = 12;
  private static final byte[] PURPOSE = "torc gossip".getBytes(StandardCharsets.US_ASCII);

  private final Supplier<List<String>> secrets;
  private final SecureRandom random;
  private final Cipher cipher;
  /** By the time of their last datagram, the oldest first. */
  private final Map<ByteBuffer, Sender> senders = new LinkedHashMap<>(16, 0.75f, true);
  private List<String> known = List.of();
  private byte[] self;
  private SecretKey key;
  private long number;

  private static final class Sender {
    private final String secret;
    private final SecretKey key;
    private final ReplayWindow numbers = new ReplayWindow();
    private long lastMillis;

    private Sender(String secret, byte[] name) {
      this.secret = secret;
      this.key = key(secret, name);
    }
  }

  /** @param secrets the first one seals, and all are accepted. With none, nothing can be sealed or opened */
  public SealedDatagrams(Supplier<List<String>> secrets, SecureRandom random) {
    this.secrets = secrets;
    this.random = random;
    try {
      this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java has no AES-GCM", missing);
    }
    renew();
  }

  public static boolean isSealed(byte[] datagram) {
    return datagram.length > 0 && datagram[0] == MARK;
  }

  /** Empty while there is no secret. */
  public Optional<byte[]> sealed(byte[] datagram, long wallMillis) {
    renew();
    if (known.isEmpty()) {
      return Optional.empty();
    }
    var plain = ByteBuffer.allocate(Long.BYTES + datagram.length).putLong(wallMillis).put(datagram);
    var out = ByteBuffer.allocate(datagram.length + EXTRA_BYTES).put((byte) MARK).put(self).putLong(number);
    try {
      cipher.init(Cipher.ENCRYPT_MODE, key, nonce(number++));
      cipher.updateAAD(out.array(), 0, HEAD_BYTES);
      return Optional.of(out.put(cipher.doFinal(plain.array())).array());
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** @throws MalformedException if the datagram comes from no node with the secret, or was accepted before */
  public byte[] open(byte[] sealed, long wallMillis) {
    renew();
    if (!isSealed(sealed) || sealed.length < EXTRA_BYTES) {
      throw new MalformedException("it is not sealed with the cluster key");
    }
    long itsNumber = ByteBuffer.wrap(sealed, 1 + SENDER_BYTES, Long.BYTES).getLong();
    var name = ByteBuffer.wrap(Arrays.copyOfRange(sealed, 1, 1 + SENDER_BYTES));
    var sender = senders.get(name);
    var plain = sender == null ? null : opened(sealed, itsNumber, sender.key);
    if (sender == null) {
      for (var secret : known) {
        sender = new Sender(secret, name.array());
        plain = opened(sealed, itsNumber, sender.key);
        if (plain != null) {
          break;
        }
      }
    }
    if (plain == null) {
      throw new MalformedException("its sender has another torc.cluster.secret, or the key of another cluster");
    }
    long sentMillis = plain.getLong();
    if (Math.abs(wallMillis - sentMillis) > OLDEST_MILLIS) {
      throw new MalformedException("it is " + (wallMillis - sentMillis) / 1000
          + " s old: it was recorded, or the clock of one node is wrong");
    }
    forget(wallMillis);
    senders.put(name, sender);
    sender.lastMillis = wallMillis;
    if (!sender.numbers.accept(itsNumber)) {
      throw new MalformedException("it has arrived before");
    }
    return Arrays.copyOfRange(plain.array(), plain.position(), plain.limit());
  }

  /** Null if the key is another one, or the datagram is damaged. */
  private ByteBuffer opened(byte[] sealed, long itsNumber, SecretKey itsKey) {
    try {
      cipher.init(Cipher.DECRYPT_MODE, itsKey, nonce(itsNumber));
      cipher.updateAAD(sealed, 0, HEAD_BYTES);
      return ByteBuffer.wrap(cipher.doFinal(sealed, HEAD_BYTES, sealed.length - HEAD_BYTES));
    } catch (GeneralSecurityException stranger) {
      return null;
    }
  }

  /** A datagram of an older process would be refused by its time. */
  private void forget(long wallMillis) {
    for (Iterator<Sender> oldest = senders.values().iterator(); oldest.hasNext();) {
      if (wallMillis - oldest.next().lastMillis <= 2 * OLDEST_MILLIS) {
        return;
      }
      oldest.remove();
    }
  }

  /** After a change of the secrets, this node sends under a new name. */
  private void renew() {
    var latest = secrets.get();
    if (latest.equals(known)) {
      return;
    }
    known = latest;
    senders.values().removeIf(sender -> !known.contains(sender.secret));
    self = new byte[SENDER_BYTES];
    random.nextBytes(self);
    key = known.isEmpty() ? null : key(known.getFirst(), self);
    number = 0;
  }

  private static GCMParameterSpec nonce(long number) {
    return new GCMParameterSpec(TAG_BITS, ByteBuffer.allocate(NONCE_BYTES).putInt(0).putLong(number).array());
  }

  private static SecretKey key(String secret, byte[] sender) {
    return new SecretKeySpec(derived(secret.getBytes(StandardCharsets.UTF_8), sender, PURPOSE), "AES");
  }

  /** HKDF of RFC 5869 with SHA-256, for 32 bytes. */
  static byte[] derived(byte[] secret, byte[] salt, byte[] info) {
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(HKDFParameterSpec.ofExtract().addIKM(secret).addSalt(salt).thenExpand(info, KEY_BYTES));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java has no HKDF-SHA256", missing);
    }
  }
}
