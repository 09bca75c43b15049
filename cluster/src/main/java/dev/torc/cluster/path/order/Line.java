package dev.torc.cluster.path.order;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Spent;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.cluster.pubsub.broadcast.Reception;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The ordered commands of one connection, or of one of its slots. They take effect in their order, because the line has
 * one request in flight. At the end of the event loop's turn, it sends the commands that wait as the next request.
 *
 * <p>
 * Each command fails by itself. If a request of several is refused, they are sent again in smaller requests, until the
 * refused command is alone. If the executor has run only the first ones, the others begin the next request. While the
 * client does not read its replies, or they pile up behind a command of another line, nothing is sent.
 */
public final class Line extends CommandScope {
  /** A command counts at least as one key. From 2,000 keys on, the executor would take a request for a long one. */
  private static final int MAX_KEYS = 1_024;
  private static final long MAX_BYTES = 1 << 20;
  /** A refusal may take a timeout, and each part takes a round trip. So a full request is split three times at most. */
  private static final int PARTS_AFTER_REFUSAL = 10;
  /** The commands that an executor has not run are sent again in requests of at least this size. */
  private static final int MIN_RESENT_COMMANDS = 128;
  /** For the admission, a request of more commands is a large one, so that single commands pass it. */
  private static final int MAX_SMALL_COMMANDS = 128;
  /** The number of open requests bounds the copies of shorter texts. */
  private static final long MIN_COUNTED_TEXT_BYTES = 1 << 10;
  /** A full pipeline of smaller replies stays within a few MB. */
  private static final long MAX_PILED_BYTES = 4 << 10;
  /** For the admission, so many commands that share a request cost as much as one that is alone. */
  private static final int COMMANDS_OF_A_REQUEST = 8;
  /** A reply waits no longer for blocked clients, because one that reads no replies does not try. */
  private static final long MOST_SERVING_NANOS = 1_000_000_000;
  private static final Outcome NOT_ANNOUNCED = new Outcome.Uncertain(
      "the command is applied, but a subscriber may lack its messages or events");

  /** @param onEmpty drops the line */
  record Sender(KeyRequests requests, Loop loop, BlockedClients.Shared blocked, Admission admission,
      BiConsumer<Lines.Owner, Line> onEmpty) {}

  private final Lines.Owner owner;
  private final Caller connection;
  private final Sender sender;
  private final ReplyWindow window;
  private final Deque<LineEntry> entries = new ArrayDeque<>(2);
  private final Action schedule = this::schedule;
  private final Action send = () -> runNow(this::send);
  private final Action admissionTurn = () -> runNow(this::onAdmissionTurn);
  /** Null unless a request is in flight. */
  private Admission.Ticket ticket;
  /** Whether that request counts in the window. */
  private boolean isInWindow;
  private boolean isScheduled;
  private boolean awaitsAdmission;
  /** Whether a command has left whose entry is still in the line. */
  private boolean hasGaps;
  /** How many entries have a deferred step. */
  private int deferred;
  /** Whether the executor of the last request has lacked the text of a script. */
  private boolean sendsTexts;
  /** The readers at other nodes that were known when the last request left. */
  private List<StreamReaders.Remote> readers = List.of();

  /**
   * One command in the line. Later commands wait until it leaves. Its steps run in its own scope, so it also leaves
   * after an exception.
   */
  public final class LineEntry extends CommandScope {
    private final CommandScope command = sender.loop.scopes().scope();
    private ConnectionTerms by;
    private final Consumer<RespValue> reply;
    /** Null unless it waits to be sent. */
    private ProgramWork work;
    private Consumer<ProgramResult> onResult;
    private Consumer<Outcome> onError;
    /** Null unless it waits for the programs of earlier commands. */
    private Action deferredStep;
    private final List<Action> releases = new ArrayList<>(0);
    /** The size of the large values that it is known to return. */
    private long readBytes;
    private boolean mayReturnValues = true;
    private boolean isSent;
    /** Of a request that has this command. */
    private int maxCommands = MAX_KEYS;
    private boolean hasLeft;
    private boolean keepsResult;
    /** The PUBLISH commands of a transaction, and their places in the reception of its request. */
    private List<ProgramResult.Message> published = List.of();
    private List<Integer> publishedAt = List.of();
    /** Null unless its last program had messages or wanted events. */
    private Reception reception;

    private LineEntry(ConnectionTerms by, Consumer<RespValue> reply) {
      super(sender.loop.scopes());
      this.by = by;
      this.reply = reply;
    }

    /**
     * Has the program run. One of the two steps follows, and must end with {@link #leave} or another program.
     *
     * @param result follows after all nodes with subscribers have got the messages and events of the program
     * @param error gets a refusal of this program alone, or an uncertain outcome
     */
    public void send(ProgramWork next, Consumer<ProgramResult> result, Consumer<Outcome> error) {
      onResult = result;
      onError = error;
      work = next;
      isSent = false;
      schedule();
    }

    /**
     * @param knownBytes of the large values that the command returns. Small commands of other lines may pass it
     * @param returnsValues false if its reply is short, whatever its keys hold
     */
    public LineEntry expecting(long knownBytes, boolean returnsValues) {
      readBytes = knownBytes;
      mayReturnValues = returnsValues;
      return this;
    }

    /** If its events come too late, their subscribers are disconnected. Otherwise the command would get an error. */
    LineEntry keepingResult() {
      keepsResult = true;
      return this;
    }

    /** These messages leave with those of the program, if that is a transaction and has run. */
    public LineEntry publishing(List<ProgramResult.Message> messages) {
      published = messages;
      return this;
    }

    /** The reply to one of these, after the result. */
    public RespValue receivers(int number) {
      return OutcomeReplies.receivers(published.get(number).publish(), reception, publishedAt.get(number),
          connection.isClusterClient());
    }

    /** Runs the step when each earlier command has its program, or has left. */
    public void afterEarlierPrograms(Action step) {
      deferredStep = step;
      deferred++;
      schedule();
    }

    /** Releases what the command holds when it leaves, in whichever way. */
    public void atLeave(Action action) {
      if (hasLeft) {
        action.run();
      } else {
        releases.add(action);
      }
    }

    /** The command gets a request of its own, with this id. */
    void identify(RequestId id) {
      by = by.withRequestId(id);
      maxCommands = 1;
    }

    /** Leaves the line with this reply. */
    public void answer(RespValue answer) {
      leave(() -> reply.accept(answer));
    }

    /** Leaves the line with the error of this outcome. */
    public void fail(Outcome error) {
      answer(OutcomeReplies.error(error));
    }

    /** The replies are passed on first, so the next request sees whether the client reads them. */
    public void leave(Action nextStep) {
      if (!hasLeft) {
        hasLeft = true;
        hasGaps = true;
        releases.forEach(Action::run);
        command.resume(nextStep);
        schedule();
      }
    }

    @Override
    public void onFault(Throwable fault) {
      leave(() -> command.onFault(fault));
    }

    @Override
    public void onSpent(Spent spent) {
      command.onSpent(spent);
    }

    private boolean isWaiting() { return work != null && !isSent && !hasLeft; }

    /** A request has one choice of levels, and teaches one session. */
    @SuppressWarnings("ReferenceEquality")
    private boolean goesWith(LineEntry first) {
      return by.readLevel().equals(first.by.readLevel()) && by.write().equals(first.by.write())
          && by.writes() == first.by.writes() && by.session().equals(first.by.session());
    }

    private void sendAgain(int commands) {
      maxCommands = Math.clamp(commands, 1, maxCommands);
      isSent = false;
    }

    private Program program() {
      var identity = by.identity();
      return new Program(by.version(), by.database(),
          identity.isUnrestricted() ? Program.UNRESTRICTED : Optional.of(identity.user().name()), work.program());
    }
  }

  /** @param sendsTexts for a request with an id, because replicas would keep the answer that a text is lacking */
  Line(Lines.Owner owner, Sender sender, ReplyWindow window, boolean sendsTexts) {
    super(sender.loop.scopes());
    this.sendsTexts = sendsTexts;
    this.owner = owner;
    this.window = window;
    this.connection = owner.connection();
    this.sender = sender;
  }

  LineEntry add(ConnectionTerms by, Consumer<RespValue> reply) {
    var entry = new LineEntry(by, reply);
    entries.add(entry);
    return entry;
  }

  private void schedule() {
    if (!isScheduled) {
      isScheduled = true;
      sender.loop.atEnd(send);
    }
  }

  private void runDeferred() {
    for (var entry : List.copyOf(entries)) {
      var step = entry.deferredStep;
      if (step != null) {
        entry.deferredStep = null;
        deferred--;
        entry.resume(step);
      }
      if (entry.work == null && !entry.hasLeft) {
        return;
      }
    }
  }

  // ---- requests

  private void send() {
    isScheduled = false;
    if (deferred > 0) {
      runDeferred();
    }
    if (hasGaps) {
      hasGaps = false;
      // An entry holds the arguments and texts of its command. After the reply, no budget counts them.
      entries.removeIf(entry -> entry.hasLeft);
    }

    if (entries.isEmpty()) {
      sender.onEmpty.accept(owner, this);
    } else if (connection.isHeld() || isBackedUp(entries.peek())) {
      connection.afterOutput(schedule);
    } else if (entries.peek().isWaiting() && !((connection.isClosed() || connection.isAbandoned()) && dropsAny())
        && !awaitsAdmission) {
      sendIfAdmitted(next());
    }
  }

  private void onAdmissionTurn() {
    awaitsAdmission = false;
    send();
  }

  /** Whether the reply of the command would only add to those that wait for its client. */
  private boolean isBackedUp(LineEntry entry) {
    return connection.isOutputFull() || entry.by.memory().wouldPileUp();
  }

  private void sendIfAdmitted(List<LineEntry> next) {
    long bytes = 0;
    boolean hasScript = false;
    boolean takesValues = false;
    for (var entry : next) {
      bytes += entry.work.bytes() + entry.readBytes;
      hasScript |= entry.work.usesAnyKey();
      takesValues |= entry.mayReturnValues;
    }
    takesValues &= !onlyRead(next);
    if (takesValues && !window.hasRoom(send)) {
      return;
    }
    var kind = hasScript
        ? Admission.Kind.SCRIPT
        : next.size() > MAX_SMALL_COMMANDS ? Admission.Kind.LARGE : Admission.Kind.ORDERED;
    long textBytes = sendsTexts && hasScript ? texts(next).values().stream().mapToLong(Bytes::size).sum() : 0;
    if (textBytes >= MIN_COUNTED_TEXT_BYTES) {
      kind = Admission.Kind.SCRIPT_WITH_TEXT;
      bytes += textBytes;
    }
    ticket = sender.admission.admit(kind, Math.ceilDiv(next.size(), COMMANDS_OF_A_REQUEST), spread(), bytes,
        admissionTurn);
    awaitsAdmission = ticket == null;
    if (ticket != null) {
      isInWindow = takesValues;
      if (isInWindow) {
        window.onSent();
      }
      send(next);
    }
  }

  /** Over how many groups of replicas the lines of the connection spread their requests. */
  private int spread() {
    var ring = sender.requests.ring();
    return Math.max(1, Math.min(window.lines(), ring.members().size() / ring.replicas()));
  }

  /** The code that a request of these commands carries. */
  private Map<String, Bytes> texts(List<LineEntry> sent) {
    var texts = new TreeMap<String, Bytes>();
    if (sendsTexts) {
      sent.forEach(entry -> texts.putAll(entry.work.texts()));
    }
    return texts;
  }

  private static boolean onlyRead(List<LineEntry> entries) {
    return entries.stream().allMatch(entry -> entry.work.onlyReads());
  }

  private void endRequest() {
    if (isInWindow) {
      isInWindow = false;
      window.onEnded();
    }
    if (ticket != null) {
      ticket.end();
      ticket = null;
    }
  }

  /** After its client has left, a read ends at once. A write still begins for the time of one request. */
  private boolean dropsAny() {
    var dropped = entries.stream()
        .filter(entry -> entry.isWaiting() && (entry.work.onlyReads() || connection.isAbandoned())).toList();
    dropped.forEach(entry -> entry.answer(OutcomeReplies.CLIENT_HAS_LEFT));
    return !dropped.isEmpty();
  }

  /** The first commands that fit into one request. Their texts have a limit, because the executor compiles all. */
  private List<LineEntry> next() {
    var first = entries.peek();
    if (entries.size() == 1) {
      return List.of(first);
    }
    var next = new ArrayList<LineEntry>();
    var called = new LinkedHashSet<String>();
    long textBytes = 0;
    long bytes = 0;
    long keys = 0;
    int maxCommands = MAX_KEYS;
    for (var entry : entries) {
      maxCommands = Math.min(maxCommands, entry.maxCommands);
      if (!entry.isWaiting() || next.size() >= maxCommands) {
        break;
      }
      bytes += entry.work.bytes() + entry.readBytes;
      keys += Math.max(1, entry.work.keys().size());
      long newBytes = entry.work.addTextsTo(called);
      textBytes += newBytes;
      boolean isFull = keys > MAX_KEYS || bytes > MAX_BYTES || (newBytes > 0 && textBytes > MAX_BYTES);
      if (!next.isEmpty() && (isFull || !entry.goesWith(first))) {
        break;
      }
      next.add(entry);
    }
    return next;
  }

  private void send(List<LineEntry> sent) {
    var programs = new ArrayList<Program>(sent.size());
    var keys = new LinkedHashSet<Key>();
    boolean onlyReads = true;
    boolean usesAnyKey = false;
    var levels = ChosenLevels.MAJORITY;
    for (var entry : sent) {
      entry.isSent = true;
      entry.command.onSent();
      programs.add(entry.program());
      keys.addAll(entry.work.keys());
      onlyReads &= entry.work.onlyReads();
      usesAnyKey |= entry.work.usesAnyKey();
      levels = levels.and(entry.work.levels());
    }

    var by = sent.getFirst().by;
    readers = onlyReads ? List.of() : remoteReaders(keys, by);
    var request = new ProgramRequest(sender.loop.wallMicros(), sender.loop.random().nextLong(),
        sender.requests.requirements().policies().events(), programs, texts(sent),
        sent.size() > 1 ? awaited(keys) : List.of(),
        readers.isEmpty() ? List.of() : readers.stream().map(StreamReaders.Remote::name).distinct().toList(),
        usesAnyKey && sender.requests.events().isMonitored());
    sender.requests.ask(new Request.Ordered(List.copyOf(keys), request.encoded(),
        levels, 0, onlyReads, by.session().isPresent()), usesAnyKey, by,
        outcome -> onOutcome(sent, outcome));
  }

  /** A repetition may return what an earlier attempt has added, before the readers began. */
  private List<StreamReaders.Remote> remoteReaders(Set<Key> keys, ConnectionTerms by) {
    return !sender.blocked.isAwaited() || by.requestId().filter(RequestId::isRepeated).isPresent()
        ? List.of()
        : sender.blocked.ask(all -> all.readers().remote(keys));
  }

  private List<KeyName> awaited(Set<Key> keys) {
    return !sender.blocked.isAwaited()
        ? List.of()
        : sender.blocked.ask(
            all -> keys.stream().filter(all::hasWaiter).map(key -> new KeyName(key.database(), key.bytes())).toList());
  }

  // ---- outcomes

  private void onOutcome(List<LineEntry> sent, Outcome outcome) {
    endRequest();
    if (outcome instanceof Outcome.Executed executed) {
      var results = ProgramResult.decode(executed.reply());
      // The repetition of KV.ONCE may get the kept result of an earlier attempt, which has no versions.
      if (sender.requests.events().isMonitored() && (executed.isWhole() || !executed.versions().isEmpty()
          || sent.getFirst().by.requestId().filter(RequestId::isRepeated).isEmpty())) {
        results.forEach(result -> result.calls().forEach(sender.requests.events()::onCalled));
      }
      onResults(sent, results);
    } else if (outcome instanceof Outcome.Refused && sent.size() > 1) {
      split(sent);
    } else {
      onError(sent, outcome);
    }
    schedule();
  }

  /** A refusal names no command. Those with a key that lacks a majority explain it. Otherwise any command may. */
  private void split(List<LineEntry> refused) {
    var unreachable = refused.stream()
        .filter(entry -> !entry.work.keys().stream().allMatch(sender.requests::reachesMajority))
        .toList();
    refused.forEach(entry -> entry.sendAgain(unreachable.isEmpty() ? refused.size() / PARTS_AFTER_REFUSAL : MAX_KEYS));
    unreachable.forEach(entry -> entry.sendAgain(1));
  }

  /** A read must not run again if a later write of its request may be applied, because it could see that write. */
  private static void onError(List<LineEntry> sent, Outcome outcome) {
    var isFinal = ProgramWork.readsBeforeChanges(sent.stream().map(entry -> entry.work).toList());
    for (int i = 0; i < sent.size(); i++) {
      var entry = sent.get(i);
      Consumer<Outcome> next = isFinal.get(i) ? entry::fail : entry.onError;
      entry.resume(() -> next.accept(errorOf(entry.work, outcome)));
    }
  }

  /**
   * A read changes nothing, whatever became of the other commands of its request. A write lacks replicas also if the
   * read before its request has failed.
   */
  private static Outcome errorOf(ProgramWork work, Outcome error) {
    var ofLevel = work.onlyReads() ? Outcome.Reason.READ_LEVEL : Outcome.Reason.WRITE_LEVEL;
    return switch (error) {
      case Outcome.Uncertain uncertain when work.onlyReads() -> new Outcome.Refused(ofLevel, uncertain.detail());
      case Outcome.Refused(var reason, var detail) when reason == Outcome.Reason.READ_LEVEL
          || reason == Outcome.Reason.WRITE_LEVEL ->
        new Outcome.Refused(ofLevel, detail);
      default -> error;
    };
  }

  private void onResults(List<LineEntry> sent, List<ProgramResult> results) {
    if (results.isEmpty() && sendsTexts) {
      throw new IllegalStateException("the executor lacks a script whose text it has got");
    }
    sendsTexts = results.isEmpty();
    boolean hasNews = false;
    for (int i = 0; i < results.size(); i++) {
      var result = results.get(i);
      StreamReaders.deliveries(readers, result.entries()).forEach(sender.requests.events()::onEntries);
      sent.get(i).reception = null;
      hasNews |= result.hasNews() || !sent.get(i).published.isEmpty();
    }
    if (hasNews) {
      announce(sent, results);
    } else {
      onAnnounced(sent, results, true);
    }
  }

  /**
   * A request with an id may be repeated for its kept result, so an error would not last. A read is never uncertain.
   */
  private void announce(List<LineEntry> sent, List<ProgramResult> results) {
    var messages = new CommitMessages(sender.requests);
    var announcing = new ArrayList<LineEntry>();
    for (int i = 0; i < results.size(); i++) {
      int before = messages.size();
      var entry = sent.get(i);
      entry.publishedAt = messages.add(results.get(i), entry.published);
      if (messages.size() > before) {
        announcing.add(entry);
      }
    }
    boolean isFinal = announcing.stream().anyMatch(entry -> entry.keepsResult || entry.by.requestId().isPresent()
        || (entry.work.onlyReads() && entry.published.isEmpty()));
    Consumer<Reception> next = reception -> {
      announcing.forEach(entry -> entry.reception = reception);
      onAnnounced(sent, results, isFinal || reception.isCertain());
    };
    messages.announce(isFinal, reception -> sender.loop.later(() -> runNow(() -> next.accept(reception))))
        .ifPresent(next);
  }

  private void onAnnounced(List<LineEntry> sent, List<ProgramResult> results, boolean isCertain) {
    if (readsAgainLater(sent, results)) {
      sent.forEach(entry -> entry.isSent = false);
      schedule();
      return;
    }
    Action pass = () -> runNow(() -> pass(sent, results, isCertain));
    // For a woken BLMOVE, the writer that has woken it waits instead.
    if (sender.blocked.isAwaited() && !(sent.getFirst().work.program() instanceof Program.Retry)) {
      afterBlockedClients(results, pass);
    } else {
      pass.run();
    }
  }

  /** Many lines of a connection may have begun before the size of their replies was known. */
  private boolean readsAgainLater(List<LineEntry> sent, List<ProgramResult> results) {
    return owner.slot() != ConnectionTerms.ALL_SLOTS && isBackedUp(sent.getFirst()) && onlyRead(sent)
        && sent.stream().allMatch(entry -> entry.published.isEmpty())
        && results.stream().mapToLong(result -> result.reply().size()).sum() > MAX_PILED_BYTES;
  }

  /** Redis serves the clients that wait for an element within the command that adds it. */
  private void afterBlockedClients(List<ProgramResult> results, Action next) {
    var added = withNewElements(results);
    if (added.isEmpty()) {
      next.run();
      return;
    }
    var steps = new ArrayDeque<>(List.of(next));
    Action end = () -> {
      while (!steps.isEmpty()) {
        steps.poll().run();
      }
    };
    if (sender.blocked.ask(all -> all.afterAttemptsOn(added, () -> sender.loop.later(end)))) {
      steps.add(sender.loop.after(MOST_SERVING_NANOS, end));
    } else {
      next.run();
    }
  }

  private static List<Key> withNewElements(List<ProgramResult> results) {
    var keys = new LinkedHashSet<Key>();
    for (var result : results) {
      for (var event : result.events()) {
        if (event.addsElements()) {
          keys.add(Key.of(event.key().database(), event.key().name()));
        }
      }
    }
    return List.copyOf(keys);
  }

  private void pass(List<LineEntry> sent, List<ProgramResult> results, boolean isCertain) {
    for (int i = 0; i < results.size(); i++) {
      var entry = sent.get(i);
      var result = results.get(i);
      sender.requests.events().onLookups(result.lookups());
      entry.resume(isCertain || entry.reception == null
          ? () -> entry.onResult.accept(result)
          : () -> entry.fail(NOT_ANNOUNCED));
    }
    // The next requests may end as early. Without a result, the executor has only lacked a text.
    int maxCommands = results.isEmpty() ? MAX_KEYS : Math.max(MIN_RESENT_COMMANDS, 2 * results.size());
    sent.subList(results.size(), sent.size()).forEach(entry -> entry.sendAgain(maxCommands));
    schedule();
  }

  @Override
  public void onSpent(Spent spent) {
    for (var entry : entries) {
      if (!entry.isSent && !entry.hasLeft) {
        return;
      }
      entry.onSpent(spent);
    }
  }

  @Override
  public void onWait() {
    if (ticket != null) {
      ticket.onWait();
    }
  }

  /** The exception may concern any command of the line, so all of them end. */
  @Override
  public void onFault(Throwable fault) {
    endRequest();
    List.copyOf(entries).forEach(entry -> entry.onFault(fault));
  }
}
