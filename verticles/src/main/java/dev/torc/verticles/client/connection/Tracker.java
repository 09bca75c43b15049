package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.ConnectionCommand.ClientTracking;
import dev.torc.protocol.command.ConnectionCommand.TrackingMode;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * CLIENT TRACKING for one connection: its options, and the invalidations that wait for it.
 *
 * <p>
 * A read that is in progress may still return the old value of a key. If the invalidation passed that reply, the client
 * would cache the old value for good. So each invalidation waits for the replies to all earlier commands, except for
 * one that blocks. Only the change that such a command makes itself follows its reply.
 */
public final class Tracker {
  private static final int MOST_PREFIXES = 256;
  /** If more invalidations wait, the client gets one for everything. */
  private static final int MOST_WAITING = 10_000;
  private static final long NO_TICKET = -1;
  private static final String SWITCH = " before disabling tracking for this client, and then re-enabling it with a"
      + " different mode.";

  private final ClientConnection connection;
  private final Trackers trackers;
  private final ReplyPipeline replies;
  private final Set<Bytes> prefixes = new TreeSet<>();
  /** Other event loops add to it, so it is guarded by this object. */
  private final Deque<Invalid> waiting = new ArrayDeque<>(0);
  /** Null while tracking is off. */
  private volatile ClientTracking options;
  /** That of the last command that does not wait for long. */
  private volatile long lastTicket = NO_TICKET;
  /** The last command, if it may block. It may change only these keys. */
  private long blockingTicket = NO_TICKET;
  private List<Bytes> blockingKeys = List.of();
  /** Whether CLIENT CACHING has reversed the mode for the next command. */
  private boolean isReversed;
  private boolean isBroken;
  /** Whether another node has the connection of the redirect. */
  private boolean isRedirectElsewhere;

  /**
   * @param name empty for everything
   * @param ticket of the reply that it follows
   */
  private record Invalid(Optional<Bytes> name, Optional<Bytes> prefix, long ticket) {}

  Tracker(ClientConnection connection, Trackers trackers, ReplyPipeline replies) {
    this.connection = connection;
    this.trackers = trackers;
    this.replies = replies;
  }

  boolean isOn() { return options != null; }

  // ---- the commands of CLIENT

  /**
   * CLIENT TRACKING ON.
   *
   * @param isElsewhere whether another node has the connection of its redirect
   */
  public RespValue begin(ClientTracking asked, boolean isElsewhere) {
    var refusal = refusal(asked, isElsewhere);
    if (refusal.isPresent()) {
      return RespValue.error(refusal.get());
    }
    var added = asked.mode() == TrackingMode.BCAST && asked.prefixes().isEmpty()
        ? List.of(Bytes.EMPTY)
        : asked.prefixes();
    if (!trackers.add(this, added)) {
      return ErrorCode.BUSY.error("the prefixes of all clients take half of the tracking table, try again later");
    }
    prefixes.addAll(added);
    options = asked;
    isRedirectElsewhere = isElsewhere;
    lastTicket = replies.lastTicket();
    blockingKeys = List.of();
    isBroken = false;
    isReversed = false;
    return RespValue.OK;
  }

  /** The error if the connection cannot have these options. */
  public Optional<String> refusal(ClientTracking asked, boolean isElsewhere) {
    if (!isElsewhere && lacksRedirect(asked)) {
      return Optional.of(Errors.NO_SUCH_REDIRECT);
    }
    var present = isOn() ? options.mode() : asked.mode();
    if ((present == TrackingMode.BCAST) != (asked.mode() == TrackingMode.BCAST)) {
      return Optional.of("ERR You can't switch BCAST mode on/off" + SWITCH);
    }
    if (present != asked.mode() && present != TrackingMode.READS && asked.mode() != TrackingMode.READS) {
      return Optional.of("ERR You can't switch OPTIN/OPTOUT mode" + SWITCH);
    }
    int mostBytes = connection.loop().limits().maxKeyBytes();
    if (prefixes.size() + asked.prefixes().size() > MOST_PREFIXES
        || asked.prefixes().stream().anyMatch(prefix -> prefix.size() > mostBytes)) {
      return Optional.of("ERR a connection may track " + MOST_PREFIXES + " prefixes of up to " + mostBytes + " bytes");
    }
    return IntStream.range(0, asked.prefixes().size()).boxed().flatMap(i -> {
      var prefix = asked.prefixes().get(i);
      return Stream.concat(overlaps(prefix, prefixes.stream(), "an existing"),
          overlaps(prefix, asked.prefixes().stream().skip(i + 1L), "another provided"));
    }).findFirst();
  }

  private static Stream<String> overlaps(Bytes prefix, Stream<Bytes> others, String kind) {
    return others.filter(other -> {
      int length = Math.min(prefix.size(), other.size());
      return Arrays.equals(prefix.array(), 0, length, other.array(), 0, length);
    }).map(other -> "ERR Prefix '" + prefix + "' overlaps with " + kind + " prefix '" + other
        + "'. Prefixes for a single client must not overlap.");
  }

  /** Whether the options name a connection that this node does not have. */
  public boolean lacksRedirect(ClientTracking asked) {
    return asked.redirect() != 0 && connection.loop().clients().redirects()
        .find(asked.redirect(), Redirects.owner(connection.session().identity())).isEmpty();
  }

  /** CLIENT TRACKING OFF, RESET, or the end of the connection. */
  public void end() {
    if (isOn()) {
      trackers.remove(this, prefixes);
      prefixes.clear();
      options = null;
      isReversed = false;
      isBroken = false;
      synchronized (this) {
        waiting.clear();
      }
    }
  }

  /** CLIENT CACHING. */
  public RespValue caching(String answer) {
    if (!isOn()) {
      return ErrorCode.ERR.error(
          "CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled");
    }
    boolean yes = answer.equals("yes");
    if (!yes && !answer.equals("no")) {
      return RespValue.error(Errors.SYNTAX);
    }
    var needed = yes ? TrackingMode.OPTIN : TrackingMode.OPTOUT;
    if (options.mode() != needed) {
      return ErrorCode.ERR.error(
          "CLIENT CACHING " + (yes ? "YES" : "NO") + " is only valid when tracking is enabled in " + needed + " mode.");
    }
    isReversed = true;
    return RespValue.OK;
  }

  /** CLIENT GETREDIR. From any thread. */
  public long redirect() {
    var present = options;
    return present == null ? -1 : present.redirect();
  }

  /** CLIENT TRACKINGINFO. */
  public RespValue info() {
    var flags = new ArrayList<>(List.of(isOn() ? "on" : "off"));
    if (isOn() && options.mode() != TrackingMode.READS) {
      flags.add(options.mode().name().toLowerCase(Locale.ROOT));
    }
    if (isReversed) {
      flags.add(options.mode() == TrackingMode.OPTIN ? "caching-yes" : "caching-no");
    }
    if (isOn() && options.skipsOwn()) {
      flags.add("noloop");
    }
    if (isBroken) {
      flags.add("broken_redirect");
    }
    return new RespMap().put("flags", new RespValue.SetReply(flags.stream().map(RespValue::bulk).toList()))
        .put("redirect", redirect()).put("prefixes", RespValue.bulks(prefixes)).build();
  }

  /** The flags for CLIENT LIST. From any thread. */
  String letters() {
    var present = options;
    return present == null ? "" : "t" + (isBroken ? "R" : "") + (present.mode() == TrackingMode.BCAST ? "B" : "");
  }

  // ---- the other commands, while tracking is on

  /**
   * Returns the keys that are tracked when the command begins.
   *
   * @param keepsCaching whether CLIENT CACHING also holds for the command after it
   */
  List<Bytes> onCommand(Command command, boolean keepsCaching) {
    boolean isTracked = switch (options.mode()) {
      case READS -> true;
      case OPTIN -> isReversed || command instanceof TransactionCommand.Exec exec
          && exec.commands().contains(new ConnectionCommand.ClientCaching("yes"));
      case OPTOUT -> !isReversed;
      case BCAST -> false;
    };
    isReversed &= keepsCaching;
    return isTracked ? readKeys(command) : List.of();
  }

  /** A script may read each key that it declares. */
  private static List<Bytes> readKeys(Command command) {
    return switch (command) {
      case TransactionCommand.Exec exec -> exec.commands().stream().flatMap(it -> readKeys(it).stream()).toList();
      case TransactionCommand other -> List.of();
      case ScriptCommand.Eval eval -> eval.keys();
      case FunctionCommand.Call call -> call.keys();
      default -> command.onlyReads() ? command.keys() : List.of();
    };
  }

  void onTicket(long ticket, Command command) {
    if (CommandHandler.mayWaitLong(command)) {
      blockingTicket = ticket;
      blockingKeys = command.keys();
    } else {
      lastTicket = ticket;
      blockingKeys = List.of();
    }
  }

  /** The last command has found nothing. So the changes of its keys were those of earlier commands. */
  synchronized void onBlocked() {
    for (int left = waiting.size(); left > 0; left--) {
      var next = waiting.poll();
      waiting.add(new Invalid(next.name, next.prefix, Math.min(next.ticket, lastTicket)));
    }
    if (!waiting.isEmpty()) {
      connection.flushLater();
    }
  }

  void onRead(List<Bytes> names) {
    if (isOn()) {
      trackers.onRead(this, names);
    }
  }

  /** The CLIENT commands of a transaction run after its reads. So they neither cover these nor the next command. */
  void onExecuted(TransactionCommand.Exec exec) {
    if (exec.commands().stream().anyMatch(ConnectionCommand.ClientCaching.class::isInstance)) {
      isReversed = false;
    }
    if (exec.commands().stream().anyMatch(ClientTracking.class::isInstance) && !readKeys(exec).isEmpty()) {

      onEverything();
    }
  }

  // ---- invalidations, from any thread

  boolean skipsWritesOf(long client) {
    var present = options;
    return client == connection.session().id && present != null && present.skipsOwn();
  }

  /** @param writer the client that has made the change. The call is on its event loop */
  synchronized void onInvalid(Bytes name, Optional<Bytes> prefix, long writer) {
    if (waiting.size() == MOST_WAITING) {
      onEverything();
    } else {
      boolean isOfBlocking = writer == connection.session().id && blockingKeys.contains(name);
      add(new Invalid(Optional.of(name), prefix, isOfBlocking ? blockingTicket : lastTicket));
    }
  }

  /** It takes the place of all that wait. */
  synchronized void onEverything() {
    waiting.clear();
    add(new Invalid(Optional.empty(), Optional.empty(), lastTicket));
  }

  private void add(Invalid invalid) {
    if (waiting.isEmpty()) {
      connection.loop().run(connection::flushLater);
    }
    waiting.add(invalid);
  }

  // ---- messages

  /** Sends the invalidations whose replies are written. True if there was one. */
  boolean release() {
    if (!isOn()) {
      return false;
    }
    var due = due();
    var identity = connection.session().identity();
    var byPrefix = new LinkedHashMap<Bytes, Set<Bytes>>();
    for (var invalid : due) {
      if (invalid.prefix.isEmpty()) {
        send(invalid.name.map(List::of));
      } else if (identity.isUnrestricted() || identity.user().mayRead(invalid.name.orElseThrow())) {
        byPrefix.computeIfAbsent(invalid.prefix.get(), first -> new LinkedHashSet<>()).add(invalid.name.orElseThrow());
      }
    }
    byPrefix.values().forEach(names -> send(Optional.of(List.copyOf(names))));
    return !due.isEmpty();
  }

  private synchronized List<Invalid> due() {
    var due = new ArrayList<Invalid>(0);
    while (!waiting.isEmpty() && replies.isWritten(waiting.peek().ticket)) {
      due.add(waiting.poll());
    }
    return due;
  }

  /** @param names empty for everything */
  private void send(Optional<List<Bytes>> names) {
    long id = redirect();
    if (id > 0) {
      connection.loop().clients().redirects().send(id, isRedirectElsewhere,
          Redirects.owner(connection.session().identity()), names, () -> connection.loop().run(() -> onBroken(id)));
    } else if (connection.session().version() == RespVersion.RESP3) {
      connection.messages().push(Redirects.invalidation(names));
    }
  }

  private void onBroken(long id) {
    if (redirect() == id) {
      isBroken = true;
      if (connection.session().version() == RespVersion.RESP3) {
        connection.messages()
            .push(new RespValue.Push(List.of(RespValue.bulk("tracking-redir-broken"), RespValue.integer(id))));
      }
    }
  }
}
