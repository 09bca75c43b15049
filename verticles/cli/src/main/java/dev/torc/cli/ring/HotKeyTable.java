package dev.torc.cli.ring;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The section {@code hotkeys} of INFO as a table. */
public final class HotKeyTable {
  private static final Pattern LINE = Pattern
      .compile("hotkey\\d+:requests_per_second=(\\d+),share=([\\d.]+),db=(\\d+),key=([ -~]+)");
  private static final String FORMAT = "%10s  %7s  %2s  %s%n";

  private HotKeyTable() {}

  public static String render(String info) {
    var lines = info.lines().map(LINE::matcher).filter(line -> line.matches())
        .map(line -> String.format(FORMAT, line.group(1), line.group(2) + " %", line.group(3), line.group(4)))
        .collect(Collectors.joining());
    return lines.isEmpty()
        ? "In the last seconds, no key had 1 % of the requests to this node.\n"
        : String.format(FORMAT, "requests/s", "share", "db", "key") + lines;
  }
}
