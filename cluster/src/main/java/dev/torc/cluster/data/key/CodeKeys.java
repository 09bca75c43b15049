package dev.torc.cluster.data.key;

import dev.torc.protocol.Bytes;

/** Where the cluster stores scripts and functions. No client sees these keys, but the policies of their names apply. */
public final class CodeKeys {
  /** It holds each script under its SHA-1, in lower case. */
  public static final int SCRIPT_DATABASE = Key.LAST_DATABASE - 1;
  /** It holds all libraries, in the form of FUNCTION DUMP. */
  public static final Key LIBRARIES = Key.of(Key.LAST_DATABASE, Bytes.of("functions"));

  private CodeKeys() {}
}
