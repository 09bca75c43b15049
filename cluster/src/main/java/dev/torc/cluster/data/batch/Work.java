package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.Optional;

/** What an ordered request does to its keys. */
public sealed interface Work {
  /** Its reply is empty. Once replicas keep that, no other work is applied under the same id. */
  Work NOTHING = new Program(Bytes.EMPTY);

  /** The size of what it carries. */
  long bytes();

  /** Commands or scripts, in a form that only the interpreter knows. */
  record Program(Bytes encoded) implements Work {
    @Override
    public long bytes() {
      return encoded.size();
    }
  }

  /**
   * Reads the record of the request's key, and may replace its value. The reply contains versions.
   *
   * @param expected if present, the key must hold exactly what this context names. {@link Context#NOTHING} stands for a
   *   key without a value
   * @param content empty for a read
   * @param keepsExpiry whether the expiry of the old value replaces that of the content
   */
  record OnRecord(Optional<Context> expected, Optional<Content> content, boolean keepsExpiry) implements Work {
    public static final OnRecord READ = new OnRecord(Optional.empty(), Optional.empty(), false);

    @Override
    public long bytes() {
      return content.isPresent() ? content.get().value().size() : 0;
    }
  }

  /**
   * Shows staged elements in place of the value of the request's key, unless a source has changed.
   *
   * @param copy present if the elements are those of the only source. Then what has changed there is carried over.
   */
  record Publish(Publication publication, ValueType type, long expiresAtMillis, boolean onlyIfAbsent,
      List<Source> sources, Optional<Copy> copy) implements Work {

    /** The id under which the client's node may have claimed the source. The executor takes that claim over. */
    public static long claimId(Key from, Key to) {
      return 31 * HashedKeys.hash(from) + HashedKeys.hash(to);
    }

    /** A key from which the elements were made, as it was read. */
    public record Source(Key key, VersionVector version) {}

    /**
     * @param moves whether the source is deleted
     * @param deleted what the record of the source said when the copy began
     * @param written the same. Only elements within it are staged
     * @param staged their number
     */
    public record Copy(boolean moves, VersionVector deleted, VersionVector written, long staged) {}

    public Publish {
      if (type == ValueType.STRING || expiresAtMillis < 0 || copy.isPresent() && sources.size() != 1) {
        throw new IllegalArgumentException("a publication of a " + type.word() + " from " + sources.size() + " keys");
      }
    }

    @Override
    public long bytes() {
      return 0;
    }
  }
}
