package dev.torc.protocol.command.option;

import dev.torc.protocol.Bytes;

/**
 * A pattern as in Redis (stringmatchlen): {@code *}, {@code ?}, {@code [abc]}, {@code [^a]}, {@code [a-z]}, and a
 * backslash before a literal byte.
 *
 * <p>
 * A match may take as many steps as the product of both lengths. So the patterns of clients are matched through
 * {@link GlobMatcher}, which limits the steps.
 *
 * @param pattern its bytes
 */
public record Glob(Bytes pattern) {
  public static Glob of(String pattern) {
    return new Glob(Bytes.of(pattern));
  }

  /** Whether the pattern is a single star. */
  public boolean matchesAll() {
    return pattern.size() == 1 && pattern.at(0) == '*';
  }

  /** Without a limit of steps, for the patterns of an administrator. */
  public boolean matches(Bytes text) {
    return GlobMatcher.unlimited().matches(this, text);
  }
}
