package dev.torc.cli.transfer.load;

import dev.torc.cli.transfer.export.KeySiblings.Found;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cli.transfer.export.KeySiblings;
import dev.torc.cli.transfer.export.SiblingFile;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Gives imported keys the siblings that they have in a backup. The oldest value supersedes what the cluster has, and
 * each later one supersedes nothing. A repeated write adds a sibling too many, so each result is read and compared.
 */
public record SiblingLoad(KeyServer target, TransferReport report) {
  private static final int MAX_ATTEMPTS = 3;
  private static final String EXISTS = "it exists with other siblings; use --replace";

  /** Copies the siblings of the keys that the import may write. It must precede the load of the keys. */
  public void choose(SiblingFile all, SiblingFile chosen, boolean replaces) {
    chosen.write(out -> all.read(page -> compare(page, (wanted, found) -> {
      if (replaces || !found.exists()) {
        out.accept(wanted);
      } else if (!isEqual(wanted, found)) {
        report.skip(wanted.keyOrField().key(), EXISTS);
      }
    })));
  }

  public void verify(SiblingFile all) {
    all.read(page -> compare(page, (wanted, found) -> {
      if (!isEqual(wanted, found)) {
        report.problem(wanted.keyOrField().key() + " differs: it has other siblings");
      }
    }));
  }

  /** It follows the load of the keys, and may be repeated. */
  public void write(SiblingFile chosen, boolean replaces) {
    var done = report.begin("importing siblings", "keys", -1);
    chosen.read(page -> {
      var open = page;
      for (int attempt = 0; attempt <= MAX_ATTEMPTS && !open.isEmpty(); attempt++) {
        open = attempt(open, replaces, attempt == MAX_ATTEMPTS);
      }
      done.addAndGet(page.size());
    });
  }

  /**
   * Returns the keys that it has written. A field that the cluster lacks has expired, or was skipped with its hash.
   *
   * @param givesUp whether a key that still differs gets only its latest value
   */
  private List<KeySiblings> attempt(List<KeySiblings> page, boolean replaces, boolean givesUp) {
    var written = new ArrayList<KeySiblings>();
    Map<Integer, List<List<Bytes>>> commands = new TreeMap<>();
    compare(page, (wanted, found) -> {
      var key = wanted.keyOrField().key();
      if (isEqual(wanted, found) || (wanted.keyOrField().field().isPresent() && found.siblings().values().isEmpty())) {
        return;
      }
      if (!replaces && isChanged(wanted, found)) {
        report.skip(key, EXISTS);
        return;
      }
      if (givesUp) {
        report.problem("skipped the siblings of " + key + ": the cluster does not keep them. See the policy of its"
            + " prefix, and siblings.max");
      }
      written.add(wanted);
      commands.computeIfAbsent(key.database(), database -> new ArrayList<>())
          .addAll(writes(wanted.keyOrField(), givesUp ? wanted.values().subList(0, 1) : wanted.values(), found));
    });
    commands.forEach(target::ask);
    return written;
  }

  /** Whether a client has written the key since the import has chosen it. */
  private static boolean isChanged(KeySiblings wanted, Found found) {
    return found.siblings().values().isEmpty()
        ? found.exists()
        : !wanted.contents().containsAll(found.siblings().contents());
  }

  private static List<List<Bytes>> writes(KeySiblings.KeyOrField keyOrField, List<KeySiblings.Value> values,
      Found found) {
    if (found.reply() instanceof RespValue.Error) {
      return Answers.isError(found.reply(), "WRONGTYPE") ? List.of(keyOrField.command("KV.DEL")) : List.of();
    }
    var writes = new ArrayList<List<Bytes>>();
    for (var value : values.reversed()) {
      var context = writes.isEmpty() ? Answers.bytes(Answers.field(found.reply(), "context")) : Bytes.EMPTY;
      if (value.bytes().isEmpty()) {
        writes.add(keyOrField.command("KV.DEL", "CONTEXT", context));
      } else if (value.expiresAtMillis() == 0) {
        writes.add(keyOrField.command("KV.SET", value.bytes().get(), "CONTEXT", context));
      } else {
        writes.add(
            keyOrField.command("KV.SET", value.bytes().get(), "CONTEXT", context, "PXAT", value.expiresAtMillis()));
      }
    }
    return writes;
  }

  private static boolean isEqual(KeySiblings wanted, Found found) {
    return wanted.current().contents().equals(found.siblings().contents());
  }

  private void compare(List<KeySiblings> page, BiConsumer<KeySiblings, Found> each) {
    var found = KeySiblings.read(target, page.stream().map(KeySiblings::keyOrField).toList()).iterator();
    page.forEach(wanted -> each.accept(wanted, found.next()));
  }
}
