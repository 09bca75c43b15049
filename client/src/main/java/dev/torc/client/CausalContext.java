package dev.torc.client;

import java.util.Objects;

/**
 * Says which writes of one key a reader has seen. A write with the context supersedes exactly these.
 *
 * @param text opaque, and safe in a URL
 */
public record CausalContext(String text) {
  /** Covers no write. */
  public static final CausalContext NONE = new CausalContext("");

  /** The context with this text, which an earlier context had. */
  public CausalContext {
    Objects.requireNonNull(text, "text");
  }
}
