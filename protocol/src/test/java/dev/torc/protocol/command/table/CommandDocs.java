package dev.torc.protocol.command.table;

import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.Merging;
import java.util.List;
import java.util.Locale;

/** Writes the table as the page docs/reference/commands.md. */
final class CommandDocs {
  private static final List<String> GROUPS = List.of("string", "hash", "set", "sorted-set", "list", "stream", "bitmap",
      "hyperloglog", "geo", "generic",
      "json", "connection", "server", "cluster", "sentinel",
      "torc", "pubsub", "transactions", "scripting");

  private static final String TERMS = """

      ### What do the arguments of these commands mean?

      | argument | meaning |
      |---|---|
      | *level* | `one`, `quorum`, `all`, `sloppy`, `local_quorum`, `each_quorum`, `strong`, or a number of replicas; `any` \
      for writes. `KV.GET` with `FIELD` refuses `strong`. Upper or lower case. \
      See [levels](../programs/consistency.md) |
      | `R n`, `W n` | a level of 1 to 16 replicas |
      | `default` (`KV.LEVEL` only) | removes the connection's level. The key's policy or the configuration decides \
      then |
      | *context* | a text that `KV.GET` or another command returned for this key. The empty one covers nothing. See \
      [contexts](../programs/conflicts.md#what-is-a-context) |
      | `AFTER context` | The answer must cover the context |
      | `CONTEXT context` | The write supersedes exactly what the context covers |
      | `TIMEOUT` | 1 to 600000 milliseconds, limited by `request.max-timeout` (60000) |
      | `MAXSTALE` | 0 to 3600000 milliseconds: \
      [how old an answer may be](../programs/consistency.md#how-old-may-an-answer-be) |
      | *prefix* | all keys that begin with it |
      | `N` | 1 to 16 replicas |

      ### What do these commands answer?

      A map; in RESP2, an array in which names and values alternate. Later versions may add fields.

      | command | field | content |
      |---|---|---|
      | `KV.GET` | `value` | as `GET` answers it |
      | | `context` | covers all siblings |
      | | `siblings` | An array of maps, latest first, the one of `value` included. Empty if the key has no value. \
      Each map has `value` (nil for a deletion), `ttl` (milliseconds, -1 for none) and `written` (Unix milliseconds). \
      A collection has an empty `value`. A collection or a document also has a `type` |
      | | `level` | the level of the read |
      | | `replicas` | how many replicas the answer rests on |
      | | `stale` | how many milliseconds ago the answer was surely complete; nil if unknown |
      | `KV.SET`, `KV.DEL` | `context` | covers the write and what it superseded. Level `strong` takes no `CONTEXT`: \
      use `KV.CAS` |
      | | `level`, `replicas` | the level, and how many replicas had acknowledged the write |
      | | `deleted` (`KV.DEL`) | 1 if there was a value. It may be 0 if the coordinator had missed it |
      | `KV.CAS` | `swapped` | 1 or 0 |
      | | `value` | the present value, if it was not swapped |
      | | `context` | of the present value |
      | `KV.MGET`, `KV.MSET` | | An array with one such map, or an error, for each key. `KV.MSET` answers once for a \
      key that is given twice |
      | `KV.SESSION TOKEN` | | [a text](../programs/consistency.md#how-do-i-read-my-own-writes) of at most 8 KiB |
      | `KV.ONCE` | | the reply of its command: \
      [exactly once](../programs/transactions.md#how-do-i-repeat-a-command-safely) |
      | `KV.SCAN … SIBLINGS` | | A cursor, and the keys and fields that may have siblings, in all databases that \
      the user may select. Each is a database, a key, and a field or nil. This includes keys whose latest sibling \
      is a deletion |
      | `KV.LRANGE` | | An id and a value for each item, from the head on. `after` and `before` are such ids, or empty \
      for an end of the list. An item keeps its id, so pages miss nothing while clients pop |
      | `KV.RING` | `time`, `data-center` | the time by which this node judges `KV.ONCE`, in Unix milliseconds, and \
      its data centre |
      | | `cluster`, `format`, `name` | the id and the format of the cluster, and the name of this node |
      | | `ordered` | 1 if this node orders Redis's commands on all keys, because no setting or policy names a level |
      | | `version` | If the client names the present one, `nodes` and `slots` are left out. After \
      `KV.RING` with any version, `KV.ONCE` \
      [keeps no order](../programs/transactions.md#how-do-i-repeat-a-command-safely) on this connection |
      | | `nodes` | An array of maps with `name`, `host`, `port`, `zone`, `data-center` and `state` (`up`, `starting`, \
      `stopping`, `suspect` or `down`). With TLS, `port` is one for TLS. After `KV.RING`, a connection sees all keys \
      and databases at any port |
      | | `slots` | An array for each range: its first slot, its last slot, the node that executes its ordered \
      commands, and its replicas. A node is its index in `nodes` |
      | `KV.PROOF` | | The HMAC-SHA256 of `host port nonce`, in hexadecimal. Its key is the text of `cluster` in \
      `KV.RING`. Host and port are those that the node announces for clients without TLS |
      | `KV.LEVEL` | `read`, `write` | the connection's levels; OK if it sets one |
      """;

  private CommandDocs() {}

  static String markdown() {
    var page = new StringBuilder(
        """
            # Commands

            Every command answers as in Redis, in RESP2 and RESP3, unless its line says otherwise.
            [Compatibility](compatibility.md#what-behaves-differently) lists the differences.
            *Since* is the first version of Redis with the command, or of Torc in the group Torc.
            *Merges* says whether it [can do without a majority](../programs/conflicts.md#when-does-a-command-merge).

            This page is generated from the table that drives the parser and `COMMAND`. To write it again:
            `mvn -pl protocol test -Dtest=CommandDocsTest -Dcommands.write=true`.
            """);
    for (var group : GROUPS) {
      if (CommandTable.commands().stream().noneMatch(spec -> spec.group().equals(group))) {
        continue;
      }
      int capitals = group.equals("json") ? group.length() : 1;
      page.append("\n## ").append(group.substring(0, capitals).toUpperCase(Locale.ROOT))
          .append(group.substring(capitals))
          .append("\n\n| command | what it does | since | cost | merges |\n|---|---|---|---|---|\n");
      CommandTable.withSubcommands().stream()
          .filter(spec -> spec.group().equals(group) && (!spec.isContainer() || spec.arity() == -1))
          .forEach(spec -> page.append(line(spec)));
      page.append(group.equals("torc") ? TERMS : "");
    }
    return page.append("\nEverything else answers `ERR unknown command`, as in Redis.\n").toString();
  }

  private static String line(CommandSpec spec) {
    return "| `" + usage(spec).replace("|", "\\|") + "` | " + spec.summary() + " | " + spec.since() + " | "
        + spec.complexity() + " | "
        + (spec.merging() == Merging.NO ? "" : spec.merging().name().toLowerCase(Locale.ROOT).replace('_', ' '))
        + " |\n";
  }

  /** As in the documentation: {@code CONFIG GET parameter}. */
  private static String usage(CommandSpec spec) {
    var words = spec.name().toUpperCase(Locale.ROOT).replace('|', ' ');
    return spec.grammar().isEmpty() ? words : words + " " + spec.grammar().replaceAll("=[a-z]+", "");
  }
}
