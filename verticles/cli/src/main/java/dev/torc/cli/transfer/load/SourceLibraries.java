package dev.torc.cli.transfer.load;

import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Loads and deletes the source's libraries of functions. The state has their names, so a flush at the source leaves the
 * other libraries of the cluster. Each step may be repeated.
 *
 * @param replaces whether a library that the import has not loaded may be replaced or deleted by its name
 */
public record SourceLibraries(KeyServer target, ImportState state, TransferReport report, boolean replaces) {
  private static final String NAME = "library.";
  private static final Pattern FIRST_LINE = Pattern.compile("(?i)#![^\\n]*?\\sname=[\"']?(\\w+)");

  void load(Bytes text) {
    var reply = mayChange(nameOf(text))
        ? target.askOne(0, "FUNCTION", "LOAD", "REPLACE", text)
        : target.askOne(0, "FUNCTION", "LOAD", text);
    if (!(reply instanceof RespValue.Error error)) {
      state.put(NAME + Answers.text(reply), true);
    } else if (!inCluster().contains(text)) {
      report.problem("skipped the library " + KeyDigest.nameOfLibrary(text) + ": " + error.text()
          + (error.text().contains("already exists") && !replaces ? "; use --replace" : ""));
    }
  }

  private boolean mayChange(String name) {
    return replaces || !state.get(NAME + name).isEmpty();
  }

  private List<Bytes> inCluster() {
    return new KeyScanner(target, Integer.MAX_VALUE).libraries();
  }

  private static String nameOf(Bytes text) {
    var line = FIRST_LINE.matcher(text.text());
    return line.lookingAt() ? line.group(1) : "";
  }

  /** The command FUNCTION has succeeded at the source. */
  public void apply(List<Bytes> words) {
    switch (words.size() < 2 ? "" : words.get(1).text().toUpperCase(Locale.ROOT)) {
      case "LOAD" -> load(words.getLast());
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
      DumpPayload.readLibraries(payload, Integer.MAX_VALUE).forEach(this::load);
    } catch (IllegalArgumentException unreadable) {
      report.problem("skipped a command FUNCTION RESTORE: " + unreadable.getMessage());
    }
  }

  private void flush() {
    state.names().stream().filter(name -> name.startsWith(NAME) && !state.get(name).isEmpty())
        .forEach(name -> delete(name.substring(NAME.length())));
  }

  private void delete(String name) {
    if (!mayChange(name)) {
      if (inCluster().stream().anyMatch(text -> nameOf(text).equals(name))) {
        report.problem("skipped the deletion of the library " + name + ": the cluster had it before; use --replace");
      }
      return;
    }
    if (target.askOne(0, "FUNCTION", "DELETE", name) instanceof RespValue.Error error
        && !error.text().contains("not found")) {
      report.problem("skipped the deletion of the library " + name + ": " + error.text());
    }
    state.put(NAME + name, "");
  }
}
