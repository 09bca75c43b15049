package dev.torc.verticles.client.script;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.FunctionLibraries;
import dev.torc.script.FunctionLibrary;
import dev.torc.script.ScriptException;
import dev.torc.script.ScriptInput;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.host.ScriptHost;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The libraries of functions that this node knows. Any thread may use it. */
public final class Functions {
  static final RespValue UNREADABLE = RespValue.Error
      .atLimit("ERR this node cannot load the stored libraries; see its log, or use another node");
  private static final Logger LOG = LoggerFactory.getLogger(Functions.class);
  private static final long MOST_LOADING_NANOS = 5_000_000_000L;

  private final long scriptBytes;
  private final LongSupplier nanos;
  private long reads;
  /** The number of the read that has found the known libraries. An earlier read may end later. */
  private long knownRead;
  private volatile Known known = new Known(Bytes.EMPTY, FunctionLibraries.NONE, true);

  /**
   * @param stored the same libraries in the form of FUNCTION DUMP, as the cluster keeps them; empty if it has none
   * @param isCurrent false if this node lacks stored libraries, because it cannot load them
   */
  record Known(Bytes stored, FunctionLibraries libraries, boolean isCurrent) {
    /** A dump needs no compiled code, so an export is complete at each node. */
    Bytes dump() {
      return stored.size() == 0 ? DumpPayload.ofLibraries(List.of()) : stored;
    }

    /** A reply about all stored libraries, or an error. */
    RespValue report(Function<FunctionLibraries, RespValue> reply) {
      return isCurrent ? reply.apply(libraries) : UNREADABLE;
    }
  }

  /** The code of a library calls no commands. */
  private record Loading(BooleanSupplier isLate) implements ScriptHost {
    @Override
    public RespValue call(List<Bytes> words, RespVersion version) {
      throw new IllegalStateException("a library calls no command while it is loaded");
    }

    @Override
    public Optional<Boolean> mayCall(List<Bytes> words) {
      return Optional.empty();
    }

    @Override
    public void log(int level, Bytes message) {
      LOG.info("a library says: {}", message);
    }

    @Override
    public long nanos() {
      return SystemClock.nanos();
    }

    @Override
    public boolean isOver() { return isLate.getAsBoolean(); }
  }

  Functions(long scriptBytes) {
    this(scriptBytes, SystemClock::nanos);
  }

  Functions(long scriptBytes, LongSupplier nanos) {
    this.nanos = nanos;
    this.scriptBytes = scriptBytes;
  }

  Known known() {
    return known;
  }

  /** @throws ScriptException if the text is no library */
  FunctionLibrary load(Bytes text, CodeLimit limit) {
    return known.libraries.all().stream().filter(library -> library.text().equals(text)).findFirst()
        .orElseGet(() -> compile(text, limit.within(scriptBytes)));
  }

  /** Loads the new libraries of one command. None begins after the time that one library may take. */
  Function<Bytes, FunctionLibrary> loader() {
    long startNanos = nanos.getAsLong();
    return text -> {
      if (nanos.getAsLong() - startNanos > MOST_LOADING_NANOS) {
        throw new IllegalArgumentException("ERR the libraries have taken over " + MOST_LOADING_NANOS / 1_000_000_000
            + " s to load; send fewer at a time");
      }
      return load(text, CodeLimit.NEW);
    };
  }

  private FunctionLibrary compile(Bytes text, CodeLimit limit) {
    // Stored code has ended at its first load. After a timeout, this node would lack the library.
    boolean isNew = !limit.equals(CodeLimit.NONE);
    long startNanos = nanos.getAsLong();
    return FunctionLibrary.load(text, limit,
        new ScriptInput(List.of(), List.of(), ScriptInput.FIRST_SEED, scriptBytes),
        new Loading(() -> isNew && nanos.getAsLong() - startNanos > MOST_LOADING_NANOS));
  }

  Optional<FunctionLibrary> find(String sha1) {
    return known.libraries.all().stream().filter(library -> library.sha1().equals(sha1)).findFirst();
  }

  /** For the code of all libraries. */
  CodeLimit limit() {
    return CodeLimit.NEW.within(scriptBytes);
  }

  /** The number of a read of the stored libraries that begins now. */
  synchronized long nextRead() {
    return ++reads;
  }

  /** Whether the read has found the known libraries. */
  synchronized boolean confirms(Bytes stored, long read) {
    boolean isKnown = stored.equals(known.stored);
    knownRead = isKnown ? Math.max(knownRead, read) : knownRead;
    return isKnown;
  }

  private synchronized void take(Known found, long read) {
    if (read > knownRead) {
      knownRead = read;
      known = found;
    }
  }

  /** Takes over what the cluster has stored. Its writer may have had a higher limit. */
  void learn(Bytes stored, long read, int maxBytes) {
    int limitBytes = Math.max(maxBytes, stored.size());
    try {
      var texts = stored.size() == 0 ? List.<Bytes>of() : DumpPayload.readLibraries(stored, limitBytes);
      var libraries = FunctionLibraries.stored(texts.stream().flatMap(text -> loadStored(text).stream()).toList());
      take(new Known(stored, libraries, libraries.all().size() == texts.size()), read);
    } catch (ScriptException | IllegalArgumentException ofAnotherRelease) {
      LOG.warn("this release cannot read the libraries of functions: {}", ofAnotherRelease.getMessage());
      take(new Known(stored, FunctionLibraries.NONE, false), read);
    }
  }

  private Optional<FunctionLibrary> loadStored(Bytes text) {
    try {
      return Optional.of(load(text, CodeLimit.NONE));
    } catch (ScriptException failed) {
      LOG.warn("this node cannot load a stored library, and refuses its functions: {}", failed.getMessage());
      return Optional.empty();
    }
  }
}
