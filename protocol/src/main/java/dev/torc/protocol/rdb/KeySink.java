package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;

/** Takes the content of a file or a server, key by key. The parts of one key follow each other. */
public interface KeySink {
  void onPart(DumpedPart part);

  /** The key cannot be passed on. Its first parts may have come already. */
  void onUnfit(DumpedPart.Head head, String why);

  /** The text of a library of functions. */
  default void onLibrary(Bytes text) {}

  /** The source has data beside its keys, which is left out. */
  default void onLeftOut(String what) {}
}
