package dev.torc.verticles.client.script;

import dev.torc.cluster.notification.KeyEvent;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.KeyCommands;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.memory.ReplyHold;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.client.request.KeyEvents;
import dev.torc.verticles.client.request.ProgramReply;
import dev.torc.verticles.loop.NodeMemory;
import java.util.ArrayList;
import java.util.List;

/**
 * What a program has done until now: values, events and messages. They leave the run when the program is applied. Its
 * commands run one after the other, and each ends at once.
 */
final class ProgramRun implements KeyEvents {
  /** What a message takes besides its texts. */
  private static final int MESSAGE_BYTES = 64;

  private final PrivateKeys keys;
  private final KeyCommands commands;
  private final boolean isOn;
  private final List<KeyEvent> events = new ArrayList<>();
  private final List<ProgramReply.Message> messages = new ArrayList<>();
  private final int maxBytes;
  private final NodeMemory memory;
  private final long mostBytes;
  private long messageBytes;
  private int firstEvent;
  private int firstMessage;

  /** @param mostBytes limits each kind of memory that the program uses, below the limits of the node */
  ProgramRun(PrivateKeys keys, NodeState node, long mostBytes) {
    this.memory = node.memory();
    this.mostBytes = mostBytes;
    this.keys = keys;
    this.isOn = node.notifications().isOn();
    this.commands = KeyCommands.over(keys, node, this);
    this.maxBytes = node.config().client().maxBulkBytes();
  }

  /** A step begins. From here on, {@link #undo} takes back everything. */
  void begin() {
    keys.beginStep();
    firstEvent = events.size();
    firstMessage = messages.size();
  }

  void undo() {
    keys.undoStep();
    events.subList(firstEvent, events.size()).clear();
    messages.subList(firstMessage, messages.size()).clear();
  }

  /** @param command one of those that {@link KeyCommands#accepts} names */
  RespValue run(Command command, ConnectionTerms terms) {
    var reply = new ArrayList<RespValue>(1);
    try (var work = Reservation.forWork(memory, mostBytes)) {
      commands.run(command, terms.withMemory(work), reply::add);
    }
    return reply.getFirst();
  }

  /** Counts the reply of a step. It is encoded when the program has ended, and that is a second copy. */
  RespValue keep(RespValue reply) {
    keys.memory().charge(2 * ReplyHold.bytesOf(reply) + ReplyHold.overheadOf(reply));
    return reply;
  }

  long mostBytes() {
    return mostBytes;
  }

  /** The greatest size of an argument. */
  int maxBytes() {
    return maxBytes;
  }

  /** One message between nodes carries all that the scripts of a program publish. */
  RespValue publish(PubSubCommand.Publish publish, int place) {
    messageBytes += MESSAGE_BYTES + publish.channel().size() + publish.message().size();
    if (messageBytes > maxBytes) {
      return ErrorCode.ERR.error("the messages of one script or transaction are more than client.max-bulk together");
    }
    messages.add(new ProgramReply.Message(place, publish));
    return RespValue.ZERO;
  }

  List<KeyEvent> events() {
    return events;
  }

  List<ProgramReply.Message> messages() {
    return messages;
  }

  @Override
  public boolean isOn() { return isOn; }

  @Override
  public void send(KeyEvent event) {
    keys.memory().charge(MESSAGE_BYTES);
    events.add(event);
  }
}
