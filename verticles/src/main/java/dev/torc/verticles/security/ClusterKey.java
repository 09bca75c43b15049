package dev.torc.verticles.security;

import dev.torc.cluster.membership.gossip.KeyRenewal;
import dev.torc.cluster.membership.gossip.KeySpread;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess.KeyState;
import dev.torc.verticles.time.SystemClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The key by which the nodes of a cluster recognise each other, and whether this node demands it. The key is
 * {@code cluster.secret}, or one that the cluster has made. All threads of a node share this object.
 *
 * <p>
 * A change is on the disk before it takes effect. If it cannot be written, its method throws an
 * {@link dev.torc.engine.config.EngineException}.
 */
public final class ClusterKey {
  public static final String FILE = "torc.key";
  private static final int KEY_BYTES = 40;
  /** The length by which a key from before format 5 is recognised. */
  private static final int OUTDATED_CHARS = 64;
  /** Members do not change to the secret at the same moment. So the former key is accepted for this time. */
  private static final long FORMER_MILLIS = 60_000;
  /** In this time after a change, datagrams of the earlier stage are no reason for a warning. */
  private static final long CHANGING_MILLIS = 3_000;

  /** Whether a node demands the key. */
  public enum Stage {
    /** It does not. It may have the key already. */
    OPEN,
    /** It does, but it is no member yet and may take another key. */
    PROVISIONAL,
    /** It does, for good. */
    CLOSED
  }

  private record Former(String key, long untilMillis) {}

  private record Digested(String key, long digest) {}

  private final Optional<Secrets> secrets;
  private volatile KeyFile kept;
  private volatile Former former = new Former("", 0);
  private volatile long changedMillis = SystemClock.now().steadyMillis() - CHANGING_MILLIS;
  private volatile Digested digested = new Digested("", 0);
  private volatile boolean isWanted;
  private Optional<Path> file = Optional.empty();

  private ClusterKey(KeyFile kept, Optional<Secrets> secrets) {
    this.kept = kept;
    this.secrets = secrets;
  }

  /** Of a node that has no key yet. */
  public static ClusterKey none(Optional<Secrets> secrets) {
    return new ClusterKey(KeyFile.NONE, secrets);
  }

  /** The key that a data directory holds. Changes stay in memory until {@link #keepIn}. */
  public static ClusterKey read(Path directory, Optional<Secrets> secrets) {
    return new ClusterKey(KeyFile.read(directory.resolve(FILE)).orElse(KeyFile.NONE), secrets);
  }

  /** Writes the key to a data directory, and all later changes. */
  public synchronized void keepIn(Path directory) {
    var path = directory.resolve(FILE);
    if (!KeyFile.read(path).orElse(KeyFile.NONE).equals(kept)) {
      kept.write(path);
    }
    file = Optional.of(path);
  }

  /** A new random key. */
  public static String drawn() {
    var bytes = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Names a random key without revealing it. Never 0. */
  public static long digest(String key) {
    return ByteBuffer.wrap(Cpace.sha512(("torc key " + key).getBytes(StandardCharsets.UTF_8))).getLong() | 1;
  }

  public Stage stage() {
    return kept.stage();
  }

  /** Whether connections and datagrams must prove the key. */
  public boolean isDemanded() {
    return kept.stage() != Stage.OPEN;
  }

  public boolean hasSecret() {
    return secrets.isPresent();
  }

  /** Whether the cluster is guarded, so that this node closes as soon as all members have the key. */
  public boolean isWanted() {
    return isWanted;
  }

  public void want(boolean isGuarded) {
    isWanted = isGuarded;
  }

  /** Whether other nodes may be a step behind this one. */
  public boolean isChanging() {
    return stage() == Stage.PROVISIONAL || SystemClock.now().steadyMillis() - changedMillis < CHANGING_MILLIS;
  }

  /** The key that the cluster has made; empty if this node has none, or if a secret has replaced it. */
  public Optional<String> made() {
    var now = kept;
    return now.key().isEmpty() || now.isSecret() ? Optional.empty() : Optional.of(now.key());
  }

  /** The key that this node proves. */
  public Optional<String> own() {
    return accepted().stream().findFirst();
  }

  /** The keys that other nodes may prove. The first one is {@link #own}. */
  public List<String> accepted() {
    var now = kept;
    var keys = new ArrayList<>(secrets.map(Secrets::current).orElse(List.of()));
    if (!now.key().isEmpty() && !(now.isSecret() && hasSecret())) {
      keys.add(now.stage() == Stage.OPEN ? keys.size() : 0, now.key());
    }
    next().ifPresent(keys::add);
    former().ifPresent(keys::add);
    return keys;
  }

  /** The key that this node has proved until a short time ago. */
  public Optional<String> former() {
    return Optional.of(former).filter(it -> !it.key.isEmpty() && SystemClock.now().steadyMillis() < it.untilMillis)
        .map(Former::key);
  }

  /** Whether this node is closed with a key that needs a {@link KeyRenewal}. */
  public boolean isOutdated() {
    return stage() == Stage.CLOSED && made().filter(it -> it.length() == OUTDATED_CHARS).isPresent();
  }

  /** The renewal as this node sees it. */
  public synchronized KeyRenewal renewal(Member self, List<Member> members) {
    return new KeyRenewal(KeySpread.of(self.withAccess(self.access().with(state())), members),
        isOutdated() ? digest(kept.key()) : 0);
  }

  /** The key that this node accepts, and will prove when all members have it. */
  public Optional<String> next() {
    return Optional.of(kept.next()).filter(it -> !it.isEmpty());
  }

  public synchronized void takeNext(String next) {
    if (isOutdated()) {
      become(new KeyFile(Stage.CLOSED, kept.key(), false, next));
    }
  }

  /** Proves the next key from now on, if there is one. */
  public synchronized void useNext() {
    next().ifPresent(next -> {
      former = new Former(kept.key(), SystemClock.now().steadyMillis() + FORMER_MILLIS);
      become(new KeyFile(Stage.CLOSED, next, false));
      LoggerFactory.getLogger(ClusterKey.class).info("all members have a new cluster key, and this node uses it now");
    });
  }

  /** What gossip says about it. A secret has no digest, because a digest would allow guesses. */
  public KeyState state() {
    var next = next().map(it -> KeyRenewal.pending(knownDigest(it)));
    return new KeyState(next.or(() -> made().map(this::knownDigest)).orElse(0L), hasSecret(), isDemanded());
  }

  /** Gossip asks at each tick. */
  private long knownDigest(String key) {
    var known = digested;
    if (!known.key.equals(key)) {
      known = new Digested(key, digest(key));
      digested = known;
    }
    return known.digest;
  }

  /** Takes a key that the cluster has made. */
  public synchronized void take(String key, Stage stage) {
    become(new KeyFile(stage, key, false));
  }

  /** The same, unless this node is in another stage than {@code from} by now. */
  public synchronized void take(Stage from, String key, Stage stage) {
    if (stage() == from) {
      take(key, stage);
    }
  }

  /** Founders agree on the lowest of their keys. Returns the key of this node after the comparison. */
  public synchronized String takeIfLower(String key) {
    if (stage() == Stage.PROVISIONAL && !kept.isSecret() && !key.isEmpty() && key.compareTo(kept.key()) < 0) {
      take(key, Stage.PROVISIONAL);
    }
    return kept.key();
  }

  /** Demands the configured secret, and no other key. The file keeps it, in case the setting is removed later. */
  public synchronized void useSecret(Stage stage) {
    var replaced = made();
    replaced.ifPresent(key -> former = new Former(key, SystemClock.now().steadyMillis() + FORMER_MILLIS));
    become(new KeyFile(stage, secrets.orElseThrow().current().getFirst(), true));
  }

  /** Demands the key that this node has, for good. */
  public synchronized void close() {
    if (kept.key().isEmpty()) {
      useSecret(Stage.CLOSED);
    } else {
      become(new KeyFile(Stage.CLOSED, kept.key(), kept.isSecret(), kept.next()));
    }
  }

  /** Drops a provisional key. A closed node stays closed. */
  public synchronized void open() {
    if (stage() == Stage.PROVISIONAL) {
      become(KeyFile.NONE);
    }
  }

  private void become(KeyFile next) {
    if (!next.equals(kept)) {
      file.ifPresent(next::write);
      if (next.stage() == Stage.CLOSED && kept.stage() == Stage.OPEN) {
        changedMillis = SystemClock.now().steadyMillis();
      }
      kept = next;
    }
  }
}
