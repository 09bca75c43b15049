package dev.torc.commands.keyspace;

import dev.torc.protocol.Bytes;

/** A key and its database. */
public record KeyName(int database, Bytes name) {
  // Each command looks its key up. The compiler's own methods are slow until Java has optimised their callers.
  @Override
  public boolean equals(Object other) {
    return other instanceof KeyName that && database == that.database && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return 31 * database + name.hashCode();
  }
}
