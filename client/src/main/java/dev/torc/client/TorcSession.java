package dev.torc.client;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Requests that read their own writes, and never an older state than they have read, at any level and through any node.
 * A session holds no connection, and needs no closing. It ends if it is not used for {@code session.max-age}.
 */
public final class TorcSession {
  private static final List<byte[][]> AFTER = List.of(TorcCommand.words("KV.SESSION", "TOKEN"),
      TorcCommand.words("KV.SESSION", "END"));

  private final Dispatcher dispatcher;
  private final CommandSender sender;
  /** Each request replaces the tokens that it has sent by one. So only concurrent requests leave several. */
  private final Set<String> tokens;

  TorcSession(Dispatcher dispatcher, CommandSender sender, List<String> tokens) {
    this.dispatcher = dispatcher;
    this.sender = sender;
    this.tokens = new LinkedHashSet<>(tokens);
  }

  /** As {@link TorcClient#send(TorcCommand)}, within this session. */
  public Future<TorcReply> send(TorcCommand command) {
    return begin(command).reply();
  }

  TorcWait begin(TorcCommand command) {
    return sender.send(command, this::submit);
  }

  /** A text of at most 8 KiB that covers all ended requests. Any client continues the session with it. */
  public Future<String> token() {
    return submit(new ClientCall(AFTER.getFirst(), null, ClientCall.Safety.READ, dispatcher.cluster.options().timeout))
        .map(TorcReply::asText);
  }

  Future<TorcReply> submit(ClientCall call) {
    var sent = present();
    var before = new ArrayList<byte[][]>();
    before.add(TorcCommand.words("KV.SESSION", "BEGIN"));
    sent.forEach(token -> before.add(TorcCommand.words("KV.SESSION", "RESUME", token)));
    call.lane = ClientCall.Lane.EXCLUSIVE;
    call.before = before;
    call.guards = before.size();
    call.after = AFTER;
    call.onAfter = replies -> replace(sent, replies.getFirst());
    return dispatcher.submit(call);
  }

  private synchronized List<String> present() {
    return List.copyOf(tokens);
  }

  private synchronized void replace(List<String> sent, TorcReply token) {
    if (!token.isError()) {
      sent.forEach(tokens::remove);
      tokens.add(token.asText());
    }
  }
}
