package dev.torc.cli.transfer.replay;

import static dev.torc.verticles.transfer.KeyServer.words;
import static dev.torc.verticles.transfer.UnfinishedImports.BANDS;
import static dev.torc.verticles.transfer.UnfinishedImports.BAND_MILLIS;
import static dev.torc.verticles.transfer.UnfinishedImports.keyOfBand;

import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.resp.Decimal;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.TransferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Keeps imported keys and fields from expiring while commands are replayed, as on a replica of Redis. Each time of
 * expiry is moved into a <em>band</em> behind the year 3000. It stays a part of the key, so RENAME, KEEPTTL and GT
 * treat it as the source does. {@link ExpiryRelease} moves it back. Each import into a cluster has its own band.
 */
public final class HeldExpiries {
  private static final long FIRST_MILLIS = BANDS * BAND_MILLIS;
  private static final String BAND = "band";
  private static final String OF_KEYS = "holds-expiries";
  private static final String OF_FIELDS = "holds-field-expiries";
  private static final List<String> UNITS = List.of("EX", "PX", "EXAT", "PXAT");

  private final ImportContext context;
  private final long shiftMillis;

  /** Takes a free band, unless an earlier run has one. */
  public HeldExpiries(ImportContext context) {
    this.context = context;
    if (context.state().get(BAND).isEmpty()) {
      context.state().put(BAND, freeBand(context.cluster().connect(), context.state().get(ImportState.ID)));
    }
    this.shiftMillis = FIRST_MILLIS + Integer.parseInt(context.state().get(BAND)) * BAND_MILLIS;
  }

  /** A script takes it, so a user without the right to run one learns that before the keys are loaded. */
  private static int freeBand(KeyServer cluster, String id) {
    var take = "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'GET') or ARGV[1]";
    for (int band = 0; band < BANDS; band++) {
      if (Answers.text(cluster.askOne(0, "EVAL", take, 1, keyOfBand(band), id)).equals(id)) {
        return band;
      }
    }
    throw new TransferException(
        "the cluster has " + BANDS + " unfinished imports that apply commands; allowed: " + BANDS
            + ". Finish one. If one was given up, delete its key " + keyOfBand("*"));
  }

  /** Gives all keys and fields their real times. It may be repeated. */
  public void release() {
    if (!context.state().get(OF_KEYS).isEmpty()) {
      new ExpiryRelease(context, shiftMillis, !context.state().get(OF_FIELDS).isEmpty()).run();
    }
  }

  /** Leaves the band of a complete import to others. */
  public static void leaveBand(ImportState state, KeyServer cluster) {
    if (!state.get(BAND).isEmpty()) {
      Answers.number(cluster.askOne(0, "DELIFEQ", keyOfBand(state.get(BAND)), state.get(ImportState.ID)));
    }
  }

  // ---- keys and commands

  /** Times from the year 2248 on are not moved. One that lies in a band becomes the last one before the bands. */
  private long held(long millis) {
    note(OF_KEYS);
    if (millis < BAND_MILLIS) {
      return shiftMillis + Math.max(1, millis);
    }
    return millis < 2 * FIRST_MILLIS ? Math.min(millis, FIRST_MILLIS - 1) : millis;
  }

  private void note(String fact) {
    if (context.state().get(fact).isEmpty()) {
      context.state().put(fact, true);
    }
  }

  public DumpedPart hold(DumpedPart part) {
    if (part.hasFieldExpiries()) {
      note(OF_FIELDS);
    }
    return part.withExpiries(this::held);
  }

  /** The words must be valid. The condition of a key's expiry is dropped, because it has held at the source. */
  public List<Bytes> hold(String name, List<Bytes> words) {
    return switch (name) {
      case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT" -> words("PEXPIREAT", words.get(1), time(name, words.get(2)));
      case "SETEX", "PSETEX" -> words("SET", words.get(1), words.get(3), "PXAT", time(name, words.get(2)));
      case "GETEX" -> withOption(words, 2, 0);
      case "SET" -> withOption(words, 3, 0);
      case "MSETEX" -> withOption(words, 2 + 2 * (int) number(words.get(1)), 0);
      case "HGETEX", "HSETEX" -> withOption(words, 2, name.equals("HSETEX") ? 2 : 1);
      case "HEXPIRE", "HPEXPIRE", "HEXPIREAT", "HPEXPIREAT" -> {
        note(OF_FIELDS);
        yield Stream.concat(words("HPEXPIREAT", words.get(1), time(name.substring(1), words.get(2))).stream(),
            words.stream().skip(3)).toList();
      }
      case "RESTORE" -> restore(words);
      default -> words;
    };
  }

  /** Changes EX or a relative among the options. Behind FIELDS, each field has so many words. */
  private List<Bytes> withOption(List<Bytes> words, int from, int fieldWords) {
    var changed = new ArrayList<>(words);
    for (int at = from; at + 1 < words.size(); at++) {
      var option = words.get(at).text().toUpperCase(Locale.ROOT);
      if (UNITS.contains(option)) {
        note(fieldWords > 0 ? OF_FIELDS : OF_KEYS);
        changed.set(at++, Bytes.of("PXAT"));
        changed.set(at, time(option, words.get(at)));
      } else if (option.equals("FIELDS")) {
        at += 1 + fieldWords * (int) number(words.get(at + 1));
      } else if (option.startsWith("IF")) {
        at++;
      }
    }
    return changed;
  }

  private List<Bytes> restore(List<Bytes> words) {
    var unit = words.stream().skip(4).anyMatch(it -> it.isWord("ABSTTL")) ? "PXAT" : "PX";
    var payload = DumpPayload.withChecksum(words.get(3));
    var head = new DumpedPart.Head(0, words.get(1), 0);
    var content = DumpPayload.read(payload, context.cluster().maxBytes());
    if (content instanceof DumpPayload.Content.Elements elements) {
      var key = new DumpedPart(head, elements, true, true);
      payload = key.hasFieldExpiries() ? hold(key).payload() : payload;
    } else if (content instanceof DumpedStream stream && !stream.fitsRedis7()) {
      payload = DumpPayload.of(context.cluster().fitted(head, stream, context.report()));
    }
    return words("RESTORE", words.get(1), number(words.get(2)) == 0 ? words.get(2) : time(unit, words.get(2)), payload,
        "ABSTTL", "REPLACE");
  }

  /** The unit is a command or an option. It begins with P for milliseconds, and ends with AT for a Unix time. */
  private Bytes time(String unit, Bytes word) {
    long millis = number(word) * (unit.startsWith("P") ? 1 : 1_000);
    return Bytes.of(Long.toString(held(unit.endsWith("AT") ? millis : SystemClock.wallMillis() + millis)));
  }

  private static long number(Bytes word) {
    return Decimal.parse(word).orElseThrow();
  }
}
