package dev.torc.verticles.client.script;

import dev.torc.cluster.data.key.CodeKeys;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.Facts;
import dev.torc.cluster.path.request.InParts;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.ScriptException;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.value.Sha1;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The scripts of SCRIPT LOAD. The cluster keeps each one as a record under its SHA-1, in a database that no client
 * sees. A node reads the record when it lacks the script in its cache.
 *
 * <p>
 * SCRIPT FLUSH deletes these records, and then writes a mark. Each node reads the mark then and once a second, and
 * empties its cache if the mark is new.
 */
final class StoredScripts {
  private static final int DATABASE = CodeKeys.SCRIPT_DATABASE;
  private static final Key MARK = Key.of(Key.LAST_DATABASE, Bytes.of("scripts"));
  private static final int SHA_BYTES = 40;
  /** A longer text is not hashed on the event loop. */
  private static final int MOST_HASHED_BYTES = 64 << 10;
  private static final RespValue NO_SCRIPT = RespValue.error(Errors.NO_SCRIPT);

  private final Scripts scripts;
  private final ScriptThreads threads;
  private final Requests requests;
  private final Requirements requirements;
  private final NodeMemory memory;
  private final Context context;
  private final ScriptReads<Scripts.Known> reads;
  /** Clients of EVAL send the same text again and again. Null before the first one. */
  private Bytes lastText;
  private String lastSha1;

  /** @param context the event loop */
  StoredScripts(Scripts scripts, ScriptThreads threads, Requests requests, Requirements requirements, NodeMemory memory,
      Context context, long timeoutMillis) {
    this.memory = memory;
    this.scripts = scripts;
    this.threads = threads;
    this.requests = requests;
    this.requirements = requirements;
    this.context = context;
    this.reads = new ScriptReads<>(this::fetch, SystemClock::nanos, timeoutMillis);
  }

  /** Adds the script to the cache of this node. */
  void compile(Bytes text, Consumer<Scripts.Known> next, Consumer<RespValue> failed) {
    compile(text, CodeLimit.NEW, next, failed);
  }

  private void compile(Bytes text, CodeLimit limit, Consumer<Scripts.Known> next, Consumer<RespValue> failed) {
    var cached = text.size() > MOST_HASHED_BYTES
        ? Optional.<Scripts.Known>empty()
        : scripts.find(sha1(text));
    if (cached.isPresent() && cached.get().text().equals(text)) {
      next.accept(cached.get());
      return;
    }
    threads.submit(context, () -> {
      try {
        var known = scripts.add(text, limit);
        return () -> next.accept(known);
      } catch (ScriptException noScript) {
        return () -> failed.accept(noScript.reply());
      }
    }, () -> failed.accept(ErrorCode.BUSY.error("too many scripts are waiting")));
  }

  private String sha1(Bytes text) {
    if (!text.equals(lastText)) {
      lastText = text;
      lastSha1 = Sha1.of(text.array());
    }
    return lastSha1;
  }

  Optional<Scripts.Known> cached(Bytes sha) {
    return scripts.find(sha);
  }

  void find(Bytes sha, Consumer<Scripts.Known> next, Consumer<RespValue> failed) {
    var known = scripts.find(sha);
    if (known.isPresent()) {
      next.accept(known.get());
    } else if (sha.size() != SHA_BYTES) {
      failed.accept(NO_SCRIPT);
    } else {
      reads.read(sha, next, failed);
    }
  }

  private void fetch(Bytes sha, Consumer<Scripts.Known> next, Consumer<RespValue> failed) {
    cached(sha).ifPresentOrElse(next, () -> requests.request(read(sha), outcome -> {
      if (outcome instanceof Outcome.Found found) {
        text(found).ifPresentOrElse(text -> compile(text, CodeLimit.NONE, next, failed),
            () -> failed.accept(NO_SCRIPT));
      } else {
        failed.accept(OutcomeReplies.error(outcome));
      }
    }));
  }

  void load(Bytes script, Consumer<RespValue> reply) {
    compile(script, known -> {
      var sha = Bytes.of(known.script().sha1());
      requests.request(requirements.write(key(sha), Content.of(script), Level.QUORUM),
          outcome -> reply.accept(outcome instanceof Outcome.Written
              ? RespValue.bulk(sha)
              : OutcomeReplies.error(outcome)));
    }, reply);
  }

  void exists(List<Bytes> shas, Consumer<RespValue> reply) {
    var exist = new RespValue[shas.size()];
    Arrays.setAll(exist, place -> scripts.find(shas.get(place)).isPresent() ? RespValue.ONE : RespValue.ZERO);
    var places = IntStream.range(0, exist.length)
        .filter(place -> exist[place] == RespValue.ZERO && shas.get(place).size() == SHA_BYTES).toArray();
    if (places.length == 0) {
      reply.accept(RespValue.array(exist));
      return;
    }
    var stored = new Facts<>(places.length, found -> text(found).isPresent(), reply, found -> {
      for (int i = 0; i < places.length; i++) {
        exist[places[i]] = found.get(i) ? RespValue.ONE : RespValue.ZERO;
      }
      reply.accept(RespValue.array(exist));
    });
    new InParts(IntStream.of(places).mapToObj(place -> read(shas.get(place))).toList(), requests::requestAll, memory,
        stored::onOutcome, () -> {}).send();
  }

  void flush(Consumer<RespValue> reply) {
    requests.request(
        new Request.Flush(DATABASE, ChosenLevels.MAJORITY, Optional.of(Glob.of("[0-9a-f]".repeat(SHA_BYTES)))),
        flushed -> {
          if (flushed instanceof Outcome.Flushed) {
            mark(reply);
          } else {
            reply.accept(OutcomeReplies.error(flushed));
          }
        });
  }

  /**
   * The mark follows the deletions. Otherwise, another node could read a script between the mark and its deletion.
   */
  private void mark(Consumer<RespValue> reply) {
    requests.request(requirements.write(MARK, Content.of(Bytes.EMPTY), Level.QUORUM), marked -> {
      if (marked instanceof Outcome.Written written) {
        scripts.clear(written.dot().hlc());
        reply.accept(RespValue.OK);
      } else {
        reply.accept(OutcomeReplies.error(marked));
      }
    });
  }

  void readMark(Runnable then) {
    requests.request(requirements.read(MARK, Level.QUORUM, Selected.NONE), outcome -> {
      if (outcome instanceof Outcome.Found found) {
        scripts.clear(found.record().version().greatestHlc());
      }
      then.run();
    });
  }

  private static Key key(Bytes sha) {
    return Key.of(DATABASE, Bytes.of(sha.text().toLowerCase(Locale.ROOT)));
  }

  private Request.Read read(Bytes sha) {
    return requirements.read(key(sha), Level.QUORUM, Selected.NONE);
  }

  private static Optional<Bytes> text(Outcome.Found found) {
    return found.record().latest().map(Sibling::content).filter(content -> !content.isTombstone())
        .map(Content::value);
  }
}
