package dev.torc.verticles.client.command;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.ClientsCodec.Answer;
import dev.torc.verticles.client.command.ClientsCodec.Question;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.connection.ClientSession;
import dev.torc.verticles.client.connection.Polls;
import dev.torc.verticles.client.connection.Redirects;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Context;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The CLIENT commands that name, list or pause other connections. At the client port they cover all nodes. The cluster
 * port and the Sentinel port keep to their node. There is one for each event loop.
 */
public final class OtherClients {
  private final NodeState node;
  private final ClientRegistry clients;
  private final Context context;

  /** @param missing the members that have not answered */
  private record Result(List<Answer> answers, List<NodeId> missing) {
    long found() {
      return answers.stream().mapToLong(Answer::found).sum();
    }
  }

  public OtherClients(NodeState node, Context context) {
    this.node = node;
    this.clients = node.clients();
    this.context = context;
  }

  public void run(ConnectionCommand command, ClientConnection asking, Consumer<RespValue> reply) {
    if (command instanceof ConnectionCommand.ClientKill kill
        && kill.user().filter(user -> node.view().users().find(user).isEmpty()).isPresent()) {
      reply.accept(RespValue.error(Errors.unknownUser(kill.user().get())));
      return;
    }
    var others = othersFor(asking);
    var question = new Question(command, Optional.empty(),
        node.config().client().outputLimitBytes() / (others.size() + 1));
    var here = perform(question, Optional.of(asking));
    ask(question, isComplete(command, here.found()) ? List.of() : others, there -> {
      var answers = Stream.concat(Stream.of(here), there.answers.stream()).toList();
      reply.accept(reply(command, new Result(answers, there.missing)));
    });
  }

  /** @param next learns whether another node has the connection of the redirect */
  public void findRedirect(ConnectionCommand.ClientTracking command, ClientConnection asking, ConnectionTerms by,
      Consumer<RespValue> failed, Consumer<Boolean> next) {
    var question = new Question(command, Redirects.owner(by.identity()), 0);
    ask(question, asking.tracker().lacksRedirect(command) ? othersFor(asking) : List.of(), result -> {
      if (result.found() == 0 && !result.missing.isEmpty()) {
        failed.accept(unreachable(result, "one of them may have the connection"));
      } else {
        next.accept(result.found() > 0);
      }
    });
  }

  private List<NodeId> othersFor(ClientConnection asking) {
    return asking.isClusterClient() || asking.isSentinel() || node.view().format() <= Format.SIXTH
        ? List.of()
        : node.view().others();
  }

  /** Whether no further node can have a connection that the command means. */
  private static boolean isComplete(ConnectionCommand command, long found) {
    return switch (command) {
      case ConnectionCommand.ClientList list -> !list.ids().isEmpty() && found == Set.copyOf(list.ids()).size();
      case ConnectionCommand.ClientKill kill -> found > 0 && (kill.id().isPresent() || kill.address().isPresent());
      default -> found > 0;
    };
  }

  private void ask(Question question, List<NodeId> nodes, Consumer<Result> next) {
    if (nodes.isEmpty()) {
      next.accept(new Result(List.of(), List.of()));
      return;
    }
    var poll = new Polls.Question(PeerMessage.Subject.CLIENTS, ClientsCodec.encode(question), nodes,
        node.config().request().timeoutMillis());
    var unused = clients.polls().ask(poll, node.shared()).thenAcceptAsync(
        it -> next.accept(new Result(it.texts().stream().map(ClientsCodec::answer).toList(), it.missing())),
        Scopes.backOn(context));
  }

  /** The node that has the connection of a redirect must listen for its invalidations before the first one. */
  public void onQuestion(PeerMessage.Notice notice) {
    var question = ClientsCodec.question(notice.text());
    Consumer<Answer> reply = answer -> Polls.answer(notice, ClientsCodec.encode(answer), node.shared());
    if (!(question.command() instanceof ConnectionCommand.ClientTracking tracking)) {
      reply.accept(perform(question, Optional.empty()));
    } else if (!clients.redirects().onNamed(tracking.redirect(), question.owner(), Polls.asker(notice))) {
      reply.accept(new Answer(0, 0));
    } else if (node.notifications().broadcast().listens(Message.Kind.INVALIDATION.bit(),
        () -> reply.accept(new Answer(1, 0)))) {
      reply.accept(new Answer(1, 0));
    }
  }

  // ---- At each node.

  private Answer perform(Question question, Optional<ClientConnection> asking) {
    return switch (question.command()) {
      case ConnectionCommand.ClientList list -> list(list, question.maxBytes());
      case ConnectionCommand.ClientKill kill -> kill(kill, asking);
      case ConnectionCommand.ClientUnblock unblock -> {
        var error = unblock.withError() ? Optional.of(RespValue.error(Errors.UNBLOCKED)) : Optional.<RespValue>empty();
        boolean hasWaited = clients.blocked().ask(all -> all.end(unblock.id(), error));
        yield new Answer(hasWaited || clients.find(unblock.id()).isPresent() ? 1 : 0, hasWaited ? 1 : 0);
      }
      case ConnectionCommand.ClientPause pause -> {
        clients.pause(SystemClock.steadyWallMillis(), pause.millis(), pause.all());
        yield new Answer(0, 0);
      }
      case ConnectionCommand.ClientUnpause _ -> {
        clients.unpause();
        yield new Answer(0, 0);
      }
      default -> throw new IllegalArgumentException("it concerns no other connection: " + question.command());
    };
  }

  private Answer list(ConnectionCommand.ClientList list, long maxBytes) {
    var ids = Set.copyOf(list.ids());
    var listed = clients.all().stream()
        .filter(client -> list.type().map(type -> type.equals(client.session().type())).orElse(true)
            && (ids.isEmpty() || ids.contains(client.session().id)))
        .toList();
    var lines = new StringBuilder();
    for (int i = 0; i < listed.size() && lines.length() <= maxBytes; i++) {
      lines.append(listed.get(i).line()).append('\n');
    }
    return new Answer(listed.size(), 0, Optional.of(lines.toString()).filter(all -> all.length() <= maxBytes));
  }

  private Answer kill(ConnectionCommand.ClientKill kill, Optional<ClientConnection> asking) {
    long now = SystemClock.steadyWallMillis();
    int killed = 0;
    for (var client : clients.all()) {
      boolean isAsking = asking.filter(client::equals).isPresent();
      // In Redis, the Sentinels are other servers.
      boolean isSpared = isAsking
          ? kill.skipMe()
          : client.isSentinel() && kill.id().isEmpty() && kill.address().isEmpty() && kill.user().isEmpty();
      if (client.session().isMeantBy(kill, now) && !isSpared) {
        killed++;
        if (isAsking) {
          client.end();
        } else {
          client.kill();
        }
      }
    }
    return new Answer(killed, 0);
  }

  // ---- The reply.

  private RespValue reply(ConnectionCommand command, Result result) {
    boolean isWhole = result.missing.isEmpty() || isComplete(command, result.found());
    return switch (command) {
      case ConnectionCommand.ClientList _ -> lines(result, isWhole);
      case ConnectionCommand.ClientKill _ when !isWhole ->
        unreachable(result, "the other nodes have closed " + result.found() + " connections");
      case ConnectionCommand.ClientKill kill when kill.oldForm() ->
        result.found() == 0 ? RespValue.error(Errors.NO_SUCH_CLIENT) : RespValue.OK;
      case ConnectionCommand.ClientKill _ -> RespValue.integer(result.found());
      case ConnectionCommand.ClientUnblock _ when !isWhole ->
        unreachable(result, "one of them may have the connection");
      case ConnectionCommand.ClientUnblock _ ->
        RespValue.integer(result.answers.stream().mapToLong(Answer::changed).sum());
      default -> isWhole ? RespValue.OK : unreachable(result, "the command is in force at the other nodes");
    };
  }

  /** Programs list connections to find their workers. So a node that cannot be reached is a line, and no error. */
  private RespValue lines(Result result, boolean isWhole) {
    if (result.answers.stream().anyMatch(answer -> answer.lines().isEmpty())) {
      return ErrorCode.ERR.error("the list of " + result.found() + " connections exceeds client.output-limit;"
          + " use TYPE or ID, or ask each node at its cluster port");
    }
    var lines = new StringBuilder();
    result.answers.forEach(answer -> lines.append(answer.lines().orElseThrow()));
    for (var missing : isWhole ? List.<NodeId>of() : result.missing) {
      lines.append(ClientSession.lineOfUnreachable(node.view().name(missing))).append('\n');
    }
    return new RespValue.Verbatim(lines.toString());
  }

  private RespValue unreachable(Result result, String effect) {
    return ErrorCode.UNCERTAIN.error("no answer from "
        + result.missing.stream().map(node.view()::name).sorted().collect(Collectors.joining(", ")) + "; " + effect);
  }
}
