package dev.torc.client;

import dev.torc.client.ClientCall.Lane;
import dev.torc.client.ClientCall.Safety;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes calls of commands that users give as words. The client has no table of commands: it asks a node once for each
 * name. So it knows the commands of later releases.
 */
final class CommandSender {
  private static final int MOST_NAMES = 1_000;
  /** An id is valid for a limited time, and a node may be cut off. So a long wait consists of short ones. */
  private static final long PART_MILLIS = 3_000;
  private static final Duration LONGEST_WAIT = Duration.ofDays(36_500);
  /** These change or use the state of a connection, which requests share. */
  private static final Set<String> OF_A_CONNECTION = Set.of("AUTH", "CLIENT", "DISCARD", "EXEC", "HELLO", "KV.LEVEL",
      "KV.SESSION", "MONITOR", "MULTI", "PSUBSCRIBE", "PUNSUBSCRIBE", "QUIT", "READONLY", "READWRITE", "RESET",
      "SELECT", "SSUBSCRIBE", "SUBSCRIBE", "SUNSUBSCRIBE", "UNSUBSCRIBE", "UNWATCH", "WAIT", "WAITAOF", "WATCH");
  private static final Set<String> HARMLESS = Set.of("PING", "ECHO", "TIME", "INFO", "COMMAND", "CLUSTER", "KV.RING");
  private static final Set<String> PLAIN_READS = Set.of("GET", "MGET", "EXISTS");
  private static final Set<String> SCRIPTS = Set.of("EVAL", "EVALSHA", "FCALL");
  private static final Set<String> EXPIRIES = Set.of("EX", "PX", "EXAT", "PXAT");

  /**
   * What COMMAND INFO says.
   *
   * @param keyAt the place of the first key; 0 if there is none, or if it is not known
   */
  private record Traits(Set<String> flags, int keyAt, Map<String, Traits> subcommands) {
    static final Traits UNKNOWN = new Traits(Set.of(), 0, Map.of());

    static Traits of(TorcReply row) {
      var fields = row.asList();
      var flags = fields.get(2).asList().stream().map(TorcReply::asText).collect(Collectors.toSet());
      var subcommands = new HashMap<String, Traits>();
      for (var inner : fields.get(9).asList()) {
        subcommands.put(inner.asList().getFirst().asText().replaceFirst(".*\\|", "").toUpperCase(Locale.ROOT),
            of(inner));
      }
      int keyAt = (int) fields.get(3).asLong();
      var keys = fields.get(8).asList();
      if (keyAt == 0 && !keys.isEmpty() && keys.getFirst().field("find_keys").field("type").asText().equals("keynum")) {
        keyAt = (int) keys.getFirst().field("begin_search").field("spec").field("index").asLong() + 1;
      }
      return new Traits(flags, keyAt, subcommands);
    }
  }

  private final Dispatcher dispatcher;
  private final Map<String, Traits> known = new ConcurrentHashMap<>();

  CommandSender(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** @param submit sends a call, perhaps within a session */
  TorcWait send(TorcCommand command, Function<ClientCall, Future<TorcReply>> submit) {
    checkIsShared(command);
    var handle = new TorcWait(dispatcher);
    traits(command).compose(general -> {
      var traits = general.subcommands.getOrDefault(command.option(1), general);
      int waitAt = traits.flags.contains("blocking") ? waitAt(command) : 0;
      long waitMillis = waitAt == 0 ? -1 : waitMillis(command, waitAt);
      return waitMillis < 0
          ? submit.apply(call(command, command.words, traits, Duration.ZERO))
          : new Wait(command, traits, waitAt, waitMillis, submit, handle).begin();
    }).onComplete(handle.result);
    return handle;
  }

  /** The text is sent only if the cluster lacks it. */
  Future<TorcReply> eval(String script, List<String> keys, Object[] arguments) {
    var rest = Stream.of(List.of(keys.size()), keys, Arrays.asList(arguments)).<Object>flatMap(List::stream).toList();
    BiFunction<String, String, TorcCommand> command = (name, first) -> TorcCommand.of(name,
        Stream.concat(Stream.of(first), rest.stream()).toArray());
    var whole = command.apply("EVAL", script);
    Function<ClientCall, Future<TorcReply>> submit = call -> {
      call.script = whole.words[1];
      return dispatcher.submit(call);
    };
    return send(command.apply("EVALSHA", sha1(whole.words[1])), submit).reply()
        .recover(failure -> failure instanceof TorcException.Rejected it && it.code().equals("NOSCRIPT")
            ? send(whole, dispatcher::submit).reply()
            : Future.failedFuture(failure));
  }

  private static String sha1(byte[] text) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(text));
    } catch (NoSuchAlgorithmException absent) {
      throw new IllegalStateException("each Java has SHA-1", absent);
    }
  }

  Future<TorcReply> transaction(List<TorcCommand> commands) {
    if (commands.isEmpty()) {
      return Future.succeededFuture(TorcReply.of(TorcReply.Kind.ARRAY, List.of()));
    }
    commands.forEach(CommandSender::checkIsShared);
    var first = commands.getFirst();
    var queued = Stream.concat(Stream.<byte[][]>of(TorcCommand.words("MULTI")), commands.stream().map(it -> it.words))
        .toList();
    return traits(first).compose(traits -> {
      var call = new ClientCall(TorcCommand.words("EXEC"), key(first, traits), Safety.EXACTLY_ONCE, timeout(first));
      call.before = queued;
      call.guards = 1;
      call.lane = Lane.EXCLUSIVE;
      return dispatcher.submit(call);
    });
  }

  private static void checkIsShared(TorcCommand command) {
    if (OF_A_CONNECTION.contains(command.name)) {
      throw new IllegalArgumentException(
          command.name + " is not allowed here, because it needs a connection of its own; use TorcClient.connect()");
    }
  }

  private Duration timeout(TorcCommand command) {
    return command.timeout == null ? dispatcher.cluster.options().timeout : command.timeout;
  }

  /** A command is unknown to a user who may not ask. It is then sent at most once. */
  private Future<Traits> traits(TorcCommand command) {
    var traits = known.get(command.name);
    if (traits != null) {
      return Future.succeededFuture(traits);
    }
    var call = new ClientCall(TorcCommand.words("COMMAND", "INFO", command.name), null, Safety.READ, timeout(command));
    return dispatcher.submit(call).map(rows -> rows.asList().getFirst())
        .map(row -> row.isNil() ? Traits.UNKNOWN : remember(command, Traits.of(row)))
        .recover(failure -> failure instanceof TorcException.Rejected it && it.code().equals("NOPERM")
            ? Future.succeededFuture(remember(command, Traits.UNKNOWN))
            : Future.failedFuture(failure));
  }

  private Traits remember(TorcCommand command, Traits traits) {
    if (known.size() < MOST_NAMES) {
      known.put(command.name, traits);
    }
    return traits;
  }

  private ClientCall call(TorcCommand command, byte[][] words, Traits traits, Duration wait) {
    var call = new ClientCall(words, key(command, traits), safety(command, traits), timeout(command).plus(wait));
    call.wordsAtDefault = call.safety == Safety.IDEMPOTENT ? level -> words : null;
    if (!wait.isZero()) {
      call.lane = Lane.EXCLUSIVE;
      call.blocks = true;
    } else if (call.safety == Safety.READ && traits.keyAt > 0 && !PLAIN_READS.contains(command.name)
        && !command.name.startsWith("KV.")) {
      call.lane = Lane.ORDERED;
    }
    return call;
  }

  private static byte[] key(TorcCommand command, Traits traits) {
    return traits.keyAt > 0 && traits.keyAt < command.words.length ? command.words[traits.keyAt] : null;
  }

  private static Safety safety(TorcCommand command, Traits traits) {
    var name = command.name;
    if (traits.flags.contains("readonly") || HARMLESS.contains(name)) {
      return Safety.READ;
    }
    if (command.isAtMostOnce) {
      return Safety.AT_MOST_ONCE;
    }
    int count = command.words.length;
    if (name.equals("MSET") || name.equals("SETEX") || name.equals("PSETEX")
        || (name.equals("SET") && (count == 3 || (count == 5 && EXPIRIES.contains(command.option(3)))))) {
      return Safety.IDEMPOTENT;
    }
    boolean writesKeys = traits.flags.contains("write") && (traits.keyAt > 0 || traits.flags.contains("movablekeys"));
    return SCRIPTS.contains(name) || (writesKeys && (!name.startsWith("KV.") || name.equals("KV.CAS")))
        ? Safety.EXACTLY_ONCE
        : Safety.AT_MOST_ONCE;
  }

  // ---- commands that block

  /** The place of the time limit; 0 if the command does not wait. */
  private static int waitAt(TorcCommand command) {
    if (!command.name.startsWith("XREAD")) {
      return command.name.endsWith("MPOP") ? 1 : command.words.length - 1;
    }
    int at = command.option(1).equals("GROUP") ? 4 : 1;
    while (at < command.words.length && !command.option(at).equals("STREAMS")) {
      if (command.option(at++).equals("BLOCK")) {
        return at;
      }
    }
    return 0;
  }

  /** Negative if the word is no time. The node then answers with its error. */
  private static long waitMillis(TorcCommand command, int at) {
    try {
      double millis = Double.parseDouble(command.option(at)) * (command.name.startsWith("XREAD") ? 1 : 1_000);
      return millis == 0 ? LONGEST_WAIT.toMillis() : (long) Math.min(Math.ceil(millis), LONGEST_WAIT.toMillis());
    } catch (NumberFormatException noNumber) {
      return -1;
    }
  }

  /** A command that blocks. It waits in parts, until one of them finds something. */
  private final class Wait {
    private final Promise<TorcReply> result = NodeSocket.promise();
    private final long startNanos = System.nanoTime();
    private final TorcCommand command;
    private final Traits traits;
    private final int waitAt;
    private final long waitMillis;
    private final Function<ClientCall, Future<TorcReply>> submit;

    private final TorcWait handle;
    private final byte[][] words;
    private volatile long partMillis = PART_MILLIS;

    private Wait(TorcCommand command, Traits traits, int waitAt, long waitMillis,
        Function<ClientCall, Future<TorcReply>> submit, TorcWait handle) {
      this.handle = handle;
      this.words = command.words.clone();
      this.command = command;
      this.traits = traits;
      this.waitAt = waitAt;
      this.waitMillis = waitMillis;
      this.submit = submit;
    }

    private Future<TorcReply> begin() {
      int firstKey = 1 + IntStream.range(0, words.length).filter(at -> command.option(at).equals("STREAMS")).findFirst()
          .orElse(words.length);
      int streams = command.name.equals("XREAD") ? (words.length - firstKey) / 2 : 0;
      var fixed = IntStream.range(words.length - streams, words.length).filter(at -> command.option(at).equals("$"))
          .mapToObj(at -> lastId(words[at - streams]).map(id -> words[at] = id)).toList();
      Future.all(fixed).onComplete(all -> next(), result::fail);
      return result.future();
    }

    /** With {@code $}, each part and each repetition would skip the entries before it. */
    private Future<byte[]> lastId(byte[] stream) {
      var call = new ClientCall(TorcCommand.words("XREVRANGE", stream, "+", "-", "COUNT", 1), stream, Safety.READ,
          timeout(command));
      call.lane = Lane.ORDERED;
      return submit.apply(call)
          .map(last -> last.asList().isEmpty()
              ? TorcCommand.word("0")
              : last.asList().getFirst().asList().getFirst().asBytes())
          .recover(failure -> {
            // A user without the right waits in one part.
            partMillis = waitMillis;
            return failure instanceof TorcException.Rejected
                ? Future.succeededFuture(TorcCommand.word("$"))
                : Future.failedFuture(failure);
          });
    }

    private long leftMillis() {
      return waitMillis - (System.nanoTime() - startNanos) / 1_000_000;
    }

    private void next() {
      if (handle.isCancelled()) {
        result.fail(new CancellationException(command + " was cancelled, and has taken nothing"));
        return;
      }
      long millis = Math.max(1, Math.min(leftMillis(), partMillis));
      var part = words.clone();
      part[waitAt] = command.name.startsWith("XREAD") ? TorcCommand.word(millis) : TorcCommand.word(millis / 1e3);
      var call = call(command, part, traits, Duration.ofMillis(millis));
      var sent = submit.apply(call);
      handle.onSubmitted(call);
      sent.onComplete((reply, failure) -> {
        if (failure == null && reply.isNil() && leftMillis() > 0) {
          next();
        } else {
          result.complete(reply, failure);
        }
      });
    }
  }
}
