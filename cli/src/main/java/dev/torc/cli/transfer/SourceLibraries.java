package dev.torc.cli.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.util.List;
import java.util.Locale;

/**
 * Loads and deletes the source's libraries of functions. The state has their names, so a flush at the source leaves the
 * other libraries of the cluster. Each step may be repeated.
 */
record SourceLibraries(KeyServer target, ImportState state, TransferReport report) {
  private static final String NAME = "library.";

  void load(Bytes text, boolean replaces) {
    var reply = replaces
        ? target.askOne(0, "FUNCTION", "LOAD", "REPLACE", text)
        : target.askOne(0, "FUNCTION", "LOAD", text);
    if (!(reply instanceof RespValue.Error error)) {
      state.put(NAME + Answers.text(reply), true);
    } else if (!new KeyScanner(target, Integer.MAX_VALUE).libraries().contains(text)) {
      report.problem("skipped the library " + KeyDigest.nameOfLibrary(text) + ": " + error.text());
    }
  }

  /** The command FUNCTION has succeeded at the source. So a library of the same name is none of the source's. */
  void apply(List<Bytes> words) {
    switch (words.size() < 2 ? "" : words.get(1).text().toUpperCase(Locale.ROOT)) {
      case "LOAD" -> load(words.getLast(), true);
      case "DELETE" -> delete(words.getLast().text());
      case "FLUSH" -> flush();
      case "RESTORE" -> restore(words.get(Math.min(2, words.size() - 1)), words.getLast().isWord("FLUSH"));
      default -> report.problem("skipped a command FUNCTION: Torc lacks it");
    }
  }

  private void restore(Bytes payload, boolean flushes) {
    if (flushes) {
      flush();
    }
    try {
      DumpPayload.readLibraries(payload, Integer.MAX_VALUE).forEach(text -> load(text, true));
    } catch (IllegalArgumentException unreadable) {
      report.problem("skipped a command FUNCTION RESTORE: " + unreadable.getMessage());
    }
  }

  private void flush() {
    state.names().stream().filter(name -> name.startsWith(NAME) && !state.get(name).isEmpty())
        .forEach(name -> delete(name.substring(NAME.length())));
  }

  private void delete(String name) {
    if (target.askOne(0, "FUNCTION", "DELETE", name) instanceof RespValue.Error error
        && !error.text().contains("not found")) {
      report.problem("skipped the deletion of the library " + name + ": " + error.text());
    }
    state.put(NAME + name, "");
  }
}
