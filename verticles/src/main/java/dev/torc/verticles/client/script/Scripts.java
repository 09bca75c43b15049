package dev.torc.verticles.client.script;

import dev.torc.protocol.Bytes;
import dev.torc.script.Script;
import dev.torc.script.ScriptException;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.value.Sha1;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The compiled scripts that this node has used, by their SHA-1. Beyond the limit, those that were not used for the
 * longest time are forgotten. Any thread may use it.
 */
public final class Scripts {
  /** A compiled script takes about this much more memory than its text. */
  private static final int FACTOR = 10;

  private final SequencedMap<String, Known> known = new LinkedHashMap<>(16, 0.75f, true);
  private final long mostBytes;
  private final long scriptBytes;
  private long bytes;
  private long latestMarkHlc;

  public Scripts(long mostBytes, long scriptBytes) {
    this.scriptBytes = scriptBytes;
    this.mostBytes = mostBytes;
  }

  record Known(Bytes text, Script script) {
    private long bytes() {
      return (long) FACTOR * (text.size() + 100);
    }
  }

  /** @throws ScriptException if the text is no script */
  Known add(Bytes text, CodeLimit limit) {
    var sha1 = Sha1.of(text.array());
    synchronized (known) {
      var found = known.get(sha1);
      if (found != null && found.text.equals(text)) {
        return found;
      }
    }
    var script = Script.compile(text, limit.within(scriptBytes));
    var added = new Known(text, script);
    synchronized (known) {
      if (known.putIfAbsent(script.sha1(), added) == null) {
        bytes += added.bytes();
        while (bytes > mostBytes && known.size() > 1) {
          bytes -= known.pollFirstEntry().getValue().bytes();
        }
      }
    }
    return added;
  }

  /** @param sha as a client has written it */
  Optional<Known> find(Bytes sha) {
    return find(sha.text().toLowerCase(Locale.ROOT));
  }

  Optional<Known> find(String sha1) {
    synchronized (known) {
      return Optional.ofNullable(known.get(sha1));
    }
  }

  /**
   * Forgets all scripts, unless it has done so for the same or a later mark.
   *
   * @param markHlc the time of the mark; 0 if there is none
   */
  void clear(long markHlc) {
    synchronized (known) {
      if (markHlc > latestMarkHlc) {
        latestMarkHlc = markHlc;
        known.clear();
        bytes = 0;
      }
    }
  }
}
