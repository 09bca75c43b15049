package dev.torc.cluster.data.ring;

/**
 * A node's identity: 64 random bits, which stay the same as long as its data directory exists. It is written as 16 hex
 * digits and ordered as an unsigned number.
 */
public record NodeId(long value) implements Comparable<NodeId> {

  @Override
  public int compareTo(NodeId other) {
    return Long.compareUnsigned(value, other.value);
  }

  /** Each request compares many ids, and Java's first compiler does not inline the method that a record has. */
  @Override
  public boolean equals(Object other) {
    return other instanceof NodeId that && value == that.value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public String toString() {
    return String.format("%016x", value);
  }
}
