package dev.torc.cluster.data.version;

import java.util.Objects;
import java.util.Optional;

/**
 * What a client has seen of a key; its next write supersedes that. It is a version vector, and possibly one single dot.
 * The dot is the client's own last write, when siblings remained beside it. A vector that covers this dot would also
 * cover siblings of the same actor that the client never saw.
 *
 * @param dot not covered by the version
 */
public record Context(VersionVector version, Optional<Dot> dot) {
  public static final Context NOTHING = new Context(VersionVector.EMPTY, Optional.empty());

  public Context {
    Objects.requireNonNull(version);
    if (dot.isPresent() && version.covers(dot.get())) {
      throw new IllegalArgumentException("the version covers the single dot " + dot.get());
    }
  }

  public static Context of(VersionVector version) {
    return version.size() == 0 ? NOTHING : new Context(version, Optional.empty());
  }

  public boolean isNothing() { return version.size() == 0 && dot.isEmpty(); }

  public boolean covers(Dot write) {
    return version.covers(write) || dot.isPresent() && dot.get().equals(write);
  }

  /** Whether a replica with this version has seen all of this. */
  public boolean isCoveredBy(VersionVector other) {
    return other.covers(version) && (dot.isEmpty() || other.covers(dot.get()));
  }

  /** The greatest HLC in it, or 0. */
  public long greatestHlc() {
    return dot.isEmpty() ? version.greatestHlc() : Math.max(version.greatestHlc(), dot.get().hlc());
  }
}
