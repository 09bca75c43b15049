package dev.torc.commands.program;

import dev.torc.commands.keyspace.KeyLink;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Lookups;
import dev.torc.commands.run.Rest;
import dev.torc.commands.stream.AddedEntries;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.acl.ShownCommand;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.PubSubCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What a program returns to its client's node, which sends the events and the messages after the commit.
 *
 * @param reply in RESP
 * @param isTooLarge whether a single command has done nothing, because it needs more memory or writes than a batch has,
 *   or more room than its spool. The reply is then an error
 * @param rest of a single command or a {@link Program.Find} that has done a part
 * @param events those of the wanted classes, those that {@link KeyspaceEvent#addsElements add elements}, and all of a
 *   blocking command
 * @param fingerprints of the keys of WATCH, in their order. For an XREAD that waits, the state of a key is an id
 * @param entries what it has added to the followed streams of its request
 * @param calls the commands of its scripts, if the request is monitored
 * @param links of the keys that it has written, if it has messages or wanted events
 * @param flushes the flushes of its scripts, each once
 */
public record ProgramResult(Bytes reply, boolean isTooLarge, Optional<Rest> rest, List<KeyspaceEvent> events,
    List<Message> messages,
    List<Denied> denials, List<Long> fingerprints, List<AddedEntries> entries, List<Called> calls,
    List<KeyLink> links, Lookups lookups, List<Called> flushes) {
  /** @param step the place of the script in its transaction */
  public record Message(int step, PubSubCommand.Publish publish) {}

  /** A command that a script has called in this database. */
  public record Called(int database, ShownCommand command) {}

  /** What a script's user was not allowed to use, for ACL LOG. */
  public record Denied(Denial.Subject subject, Bytes object) {}

  ProgramResult withoutCalls() {
    return new ProgramResult(reply, isTooLarge, rest, events, messages, denials, fingerprints, entries, List.of(),
        links, lookups, flushes);
  }

  /** For a transaction: whether it has run. */
  public boolean isArray() {
    return reply.at(0) == '*' && reply.at(1) != '-';
  }

  /** Whether subscribers or waiting clients may have to learn of it. */
  public boolean hasNews() {
    return !events.isEmpty() || !messages.isEmpty() || !links.isEmpty();
  }

  /** The ids after which an XREAD has found nothing. Empty for other results. */
  public List<StreamId> lastIds() {
    return IntStream.range(0, fingerprints.size() / 2)
        .mapToObj(i -> new StreamId(fingerprints.get(2 * i), fingerprints.get(2 * i + 1))).toList();
  }

  public static Bytes encode(List<ProgramResult> results) {
    return ProgramCodec.write(results);
  }

  /** The results of the first programs of a request, as {@link ProgramRunner} describes them. */
  public static List<ProgramResult> decode(Bytes encoded) {
    return ProgramCodec.readResults(encoded);
  }
}
