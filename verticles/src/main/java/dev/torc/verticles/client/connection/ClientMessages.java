package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.memory.SharedMessage;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one client gets without a command: the messages of its channels, invalidations, and the lines of MONITOR. Only
 * the event loop of the connection uses it.
 */
public final class ClientMessages {
  private static final Logger LOG = LoggerFactory.getLogger(ClientMessages.class);

  private final ClientConnection connection;
  private final ClientLoop loop;
  private final ClientSession session;
  private final Listener listener;
  private final ReplyPipeline pipeline;
  private final ClientOutput output;
  private boolean isMonitor;

  ClientMessages(ClientConnection connection, Listener listener, ReplyPipeline pipeline, ClientOutput output) {
    this.connection = connection;
    this.loop = connection.loop();
    this.session = connection.session();
    this.listener = listener;
    this.pipeline = pipeline;
    this.output = output;
  }

  /** From now on, the client gets the messages to these channels. */
  public RespValue listen(Kind kind, List<Bytes> names) {
    var reply = listener.listen(kind, names);
    // In a transaction, the confirmation is a part of the reply to EXEC.
    listener.confirmBy(pipeline.lastTicket());
    session.listensTo(listener);
    return reply;
  }

  /** @param names empty for all of this kind */
  public RespValue ignore(Kind kind, List<Bytes> names) {
    var reply = listener.ignore(kind, names);
    session.listensTo(listener);
    return reply;
  }

  public void ignoreAll() {
    listener.ignoreAll();
    session.listensTo(listener);
  }

  /** Whether the client gets a line for each command of this node. */
  public void monitor(boolean on) {
    if (on) {
      listener.confirmBy(pipeline.lastTicket());
      loop.clients().monitors().add(connection);
    } else if (isMonitor) {
      loop.clients().monitors().remove(connection);
    }
    isMonitor = on;
  }

  boolean isMonitor() { return isMonitor; }

  /** Sends a message that answers no command. */
  public void push(RespValue message) {
    push(loop.clients().channels().share(message).retain());
  }

  /** Sends a message of a channel, unless the client has stopped listening since it was published. */
  void deliver(Kind kind, Bytes name, SharedMessage message) {
    if (listener.has(kind, name)) {
      // One turn of the loop may bring more messages than fit into the memory.
      if (listener.bytes() > 0 && areOverLimit()) {
        connection.write();
      }
      push(message);
    } else {
      message.release();
    }
  }

  /** Sends a message that answers no command, and releases it. */
  void push(SharedMessage message) {
    if (connection.isClosing()) {
      message.release();
      return;
    }
    boolean isBehind = output.isBehindWithMessages();
    listener.add(message, session.version());
    if (isBehind && areOverLimit()) {
      LOG.warn("closing {}: it is behind with its messages, and those of all listeners have more than {} bytes",
          session.address, maxBytes());
      connection.drop();
    } else {
      connection.checkUnread();
    }
  }

  private boolean areOverLimit() {
    return loop.clients().channels().waitingBytes() > maxBytes();
  }

  private long maxBytes() {
    return loop.limits().outputLimitBytes() + loop.limits().replyLimitBytes();
  }
}
