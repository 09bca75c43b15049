package dev.torc.protocol;

/** The value of a string or an element. Its size is always known, but its bytes need not be in memory. */
public interface Payload {
  int size();

  /** This may read them from a store. So a caller that needs only the size or the presence of a value does not ask. */
  Bytes bytes();

  /** The bytes from one offset to before the other. This may cost less than reading all of them. */
  default Bytes slice(int from, int to) {
    return bytes().slice(from, to);
  }

  /** The bytes that are in memory. */
  default int heldBytes() {
    return 0;
  }

  /** Reads the bytes only if the sizes are equal. */
  default boolean isEqualTo(Bytes other) {
    return size() == other.size() && bytes().equals(other);
  }

  /** A value whose bytes were left out, and cannot be read from here. */
  record Omitted(int size) implements Payload {
    @Override
    public Bytes bytes() {
      throw new IllegalStateException("only the outline of a value of " + size + " bytes was read");
    }
  }
}
