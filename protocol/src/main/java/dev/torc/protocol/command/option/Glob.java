package dev.torc.protocol.command.option;

import dev.torc.protocol.Bytes;
import java.io.ByteArrayOutputStream;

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

  /** Matches each text that begins with these bytes. */
  public static Glob beginningWith(Bytes prefix) {
    var pattern = new ByteArrayOutputStream();
    for (byte b : prefix.array()) {
      pattern.write('\\');
      pattern.write(b);
    }
    pattern.write('*');
    return new Glob(Bytes.of(pattern.toByteArray()));
  }

  /** The bytes with which each match begins. */
  public Bytes literalPrefix() {
    var literal = new ByteArrayOutputStream();
    for (int at = 0; at < pattern.size() && "*?[".indexOf(pattern.at(at)) < 0; at++) {
      at += pattern.at(at) == '\\' && at + 1 < pattern.size() ? 1 : 0;
      literal.write(pattern.at(at));
    }
    return Bytes.of(literal.toByteArray());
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
