package dev.torc.compat.chaos;

import dev.torc.compat.process.NativeCode;
import dev.torc.compat.process.NetworkedCluster;
import dev.torc.compat.process.NetworkedCluster.Equipment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;

/**
 * A machine whose power can be cut. Each file keeps the part that was synced, and a {@link Tear} damages the rest. The
 * node then sees another boot id. Two effects are not simulated: files that are missing because their directory was not
 * synced, and the loss of bytes that were overwritten in place.
 */
final class PowerSupply {
  private static final String SYNCED = "torc.synced";
  private static final String BOOT_ID = "/proc/sys/kernel/random/boot_id";

  private final NetworkedCluster cluster;
  private final int node;
  private final Path bootId;
  private final Random random;

  private PowerSupply(NetworkedCluster cluster, int node) {
    this.cluster = cluster;
    this.node = node;
    this.bootId = cluster.home(node).resolveSibling("boot_id");
    this.random = new Random(node);
  }

  static PowerSupply of(NetworkedCluster cluster, int node, String... settings) {
    var supply = new PowerSupply(cluster, node);
    supply.boot();
    supply.equip(settings);
    return supply;
  }

  /** The node gets other settings at its next start. */
  void equip(String... settings) {
    // Only this process and its children see the mount, because ip netns exec has given them their own view.
    cluster.equip(node, new Equipment(
        List.of("sh", "-c", "mount --bind \"$0\" " + BOOT_ID + " && exec \"$@\"", bootId.toString()),
        Map.of("LD_PRELOAD", NativeCode.library("synced").toString()), List.of(settings)));
  }

  private void boot() {
    try {
      Files.writeString(bootId, UUID.randomUUID() + "\n");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the number of bytes that the write-ahead log of the node lost. */
  long cut(Tear tear) {
    cluster.kill(node);
    boot();
    long lost = 0;
    for (var file : files()) {
      long bytes = damage(file, tear, random);
      lost += isLogOfWrites(file) ? bytes : 0;
    }
    return lost;
  }

  /**
   * Whether the log has writes that a cut would remove. If so, the node stays suspended. Otherwise the sync of its next
   * vote would save them before the cut.
   */
  boolean suspendWithUnsyncedWrites() throws IOException {
    cluster.suspend(node);
    boolean hasAny = unsynced() > 0;
    if (!hasAny) {
      cluster.signal("CONT", node);
    }
    return hasAny;
  }

  /** The number of bytes of the log that a cut would remove now. */
  long unsynced() throws IOException {
    long bytes = 0;
    for (var file : files()) {
      bytes += isLogOfWrites(file) ? Files.size(file) - synced(file) : 0;
    }
    return bytes;
  }

  /** The write-ahead log of RocksDB. Other files that are written without a sync, such as text logs, prove nothing. */
  private static boolean isLogOfWrites(Path file) {
    return file.getFileName().toString().matches("\\d+\\.log");
  }

  private List<Path> files() {
    try (var files = Files.walk(cluster.home(node))) {
      return files.filter(Files::isRegularFile).toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the number of bytes that were not synced. What is left of them is on the disk for the next cut. */
  static long damage(Path file, Tear tear, Random random) {
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      long unsynced = Math.max(0, channel.size() - synced(file));
      tear.apply(channel, synced(file), random);
      Files.getFileAttributeView(file, UserDefinedFileAttributeView.class).write(SYNCED,
          StandardCharsets.US_ASCII.encode(Long.toString(channel.size())));
      return unsynced;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static long synced(Path file) throws IOException {
    var attributes = Files.getFileAttributeView(file, UserDefinedFileAttributeView.class);
    if (!attributes.list().contains(SYNCED)) {
      return 0;
    }
    var text = ByteBuffer.allocate(attributes.size(SYNCED));
    attributes.read(SYNCED, text);
    return Long.parseLong(new String(text.array(), StandardCharsets.US_ASCII));
  }
}
