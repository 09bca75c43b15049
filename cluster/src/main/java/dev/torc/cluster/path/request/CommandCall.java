package dev.torc.cluster.path.request;

import dev.torc.cluster.path.port.Caller;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.function.Consumer;

/**
 * One command of a client, from its start to its reply.
 *
 * @param by the terms of the connection when the command came
 * @param reply is called once, on the event loop
 */
public record CommandCall(List<Bytes> words, Command command, Caller caller, ConnectionTerms by,
    Consumer<RespValue> reply) {}
