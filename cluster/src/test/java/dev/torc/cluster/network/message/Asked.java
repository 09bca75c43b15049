package dev.torc.cluster.network.message;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.protocol.command.option.Level;

/** Requests for keys without a policy. The product has no such shortcuts, because they would drop a key's N. */
public final class Asked {
  public static final ReadBound ANY_ANSWER = ReadBound.of(false);

  private Asked() {}

  /** With the ring's N and the configured timeout. */
  public static Terms terms(Level level) {
    return new Terms(level, 0, 0);
  }

  public static Request.Read read(Key key, Level level) {
    return new Request.Read(key, terms(level), ANY_ANSWER);
  }

  /** It supersedes what its coordinator holds. */
  public static Request.Write write(Key key, Content content, Level level) {
    return new Request.Write(key, content, false, Causality.BLIND, terms(level));
  }
}
