package dev.torc.engine.files;

import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.GossipMessage.State;
import dev.torc.engine.config.EngineException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;

/**
 * The identity of this node, in the file {@code torc.node} of its data directory. The file is one line of text with a
 * checksum, because a node with a wrong identity would damage the cluster.
 *
 * @param generation raised at each start, so that members recognise messages about an earlier run of this node as old
 */
public record NodeIdentity(NodeId id, long generation) {
  public static final String FILE = "torc.node";
  private static final String FORMAT = "torc-node-1";

  /** The identity in the directory. If it has none, a new one of generation 0 is written. */
  public static NodeIdentity ofDirectory(Path directory, RandomGenerator random) {
    var file = directory.resolve(FILE);
    try {
      if (SyncedFile.exists(file)) {
        return inDirectory(directory);
      }
      LeftFiles.goOn(directory);
      Files.createDirectories(directory);
      var fresh = new NodeIdentity(new NodeId(random.nextLong()), 0);
      fresh.store(directory);
      return fresh;
    } catch (IOException cause) {
      throw new EngineException("the node's identity in " + file + " cannot be read or written: " + cause, cause);
    }
  }

  /**
   * The identity in a directory for which {@link #isIn} is true.
   *
   * @throws EngineException if it cannot be read, or is damaged
   */
  public static NodeIdentity inDirectory(Path directory) {
    var file = directory.resolve(FILE);
    try {
      return parse(Files.readString(file, StandardCharsets.ISO_8859_1), file);
    } catch (IOException cause) {
      throw new EngineException("the node's identity in " + file + " cannot be read: " + cause, cause);
    }
  }

  /**
   * Whether the directory holds an identity.
   *
   * @throws EngineException if the disk cannot be read
   */
  public static boolean isIn(Path directory) {
    var file = directory.resolve(FILE);
    try {
      return SyncedFile.exists(file);
    } catch (IOException cause) {
      throw new EngineException("the node's identity in " + file + " cannot be read: " + cause, cause);
    }
  }

  /**
   * Gives an empty directory the identity of a former node that lost its data. The next start then treats all data of
   * that node as lost.
   *
   * @param generation the latest known one of that node
   * @param name under which the engine stores the list of members
   */
  public static void comeBack(Path directory, NodeId id, long generation, String name, byte[] members) {
    try {
      LeftFiles.goOn(directory);
      ForgottenMark.write(directory, "the node came back without its data");
      new MetadataBackup(directory).write(name, members);
      new NodeIdentity(id, generation).store(directory);
    } catch (IOException cause) {
      throw new EngineException("the node's identity in " + directory + " cannot be written: " + cause, cause);
    }
  }

  /**
   * Makes an empty directory a new disk of a former node. This comes before {@link #comeBack}, because a directory with
   * an identity and without a disk counts as the first disk of its node.
   *
   * @param answer of the member that knows the former node
   */
  public static void beginDisk(Path directory, NodeId id, State answer, long wallMillis) {
    if (answer.disks().isEmpty()) {
      return;
    }
    var known = answer.disks().get().known();
    try {
      Files.createDirectories(directory);
      DisksFile.write(directory, known.with(id, Disks.of(known.of(id).next(wallMillis))));
    } catch (IOException cause) {
      throw new EngineException("the node's disk in " + directory + " cannot be written: " + cause, cause);
    }
  }

  /** Empty if the file is missing or damaged, or cannot be read. */
  public static Optional<NodeIdentity> intactIn(Path directory) {
    try {
      return Optional.of(inDirectory(directory));
    } catch (EngineException lost) {
      return Optional.empty();
    }
  }

  /** The same node in its next generation, which is on disk when this returns. */
  public NodeIdentity raise(Path directory) {
    var raised = new NodeIdentity(id, generation + 1);
    raised.write(directory);
    return raised;
  }

  /** It is on disk when this returns. */
  public void write(Path directory) {
    try {
      store(directory);
    } catch (IOException cause) {
      throw new EngineException("the node's generation cannot be written: " + cause, cause);
    }
  }

  /**
   * Writes a later generation, which this node reached with another copy of the directory. It is on disk when this
   * returns.
   */
  public static void outlive(Path directory, long generation) throws IOException {
    new NodeIdentity(inDirectory(directory).id, generation).store(directory);
  }

  private void store(Path directory) throws IOException {
    var body = FORMAT + " " + id + " " + generation;
    SyncedFile.write(directory.resolve(FILE), (body + " " + checksum(body) + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  private static NodeIdentity parse(String text, Path file) {
    var words = text.strip().split(" ");
    if (words.length != 4 || !words[0].equals(FORMAT)
        || !checksum(String.join(" ", words[0], words[1], words[2])).equals(words[3])) {
      throw new EngineException(file + " is damaged, so the identity of this node is unknown. Restore the file, or"
          + " remove the data directory and join as a new node");
    }
    return new NodeIdentity(new NodeId(Long.parseUnsignedLong(words[1], 16)), Long.parseLong(words[2]));
  }

  private static String checksum(String body) {
    var crc = new CRC32();
    crc.update(body.getBytes(StandardCharsets.ISO_8859_1));
    return String.format("%08x", crc.getValue());
  }
}
