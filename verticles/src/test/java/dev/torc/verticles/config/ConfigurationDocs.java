package dev.torc.verticles.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Turns the file reference.conf into the page docs/reference/configuration.md, with a table for each section and a row
 * for each key.
 *
 * <p>
 * The comment above a key is its explanation. A line that starts with {@code Allowed:} begins the allowed values. The
 * comment above a section is its title, and the first comment of the file opens the page.
 */
final class ConfigurationDocs {
  private static final String ALLOWED = "Allowed:";
  private static final Pattern SECTION = Pattern.compile("([a-z-]+) \\{");
  private static final Pattern SETTING = Pattern.compile("([a-z.-]+) = (.+)");

  /** @param name without {@code torc} */
  record Key(String name, String value, String meaning, String allowed) {}

  /** @param name without {@code torc}, empty for the keys outside of all sections */
  private record Section(String name, String title, List<Key> keys) {}

  private final List<Section> sections = new ArrayList<>();
  private final Deque<Section> open = new ArrayDeque<>();
  private final List<String> comment = new ArrayList<>();
  private List<String> opening = List.of();

  ConfigurationDocs(List<String> file) {
    for (var line : file) {
      read(line.strip());
    }
  }

  private void read(String line) {
    var section = SECTION.matcher(line);
    var setting = SETTING.matcher(line);
    if (line.startsWith("#")) {
      comment.add(line.substring(1).strip());
    } else if (line.isEmpty()) {
      opening = sections.isEmpty() && opening.isEmpty() ? List.copyOf(comment) : opening;
      comment.clear();
    } else if (section.matches()) {
      begin(section.group(1));
    } else if (setting.matches()) {
      open.element().keys().add(key(setting.group(1), setting.group(2)));
      comment.clear();
    } else if (line.equals("}")) {
      open.remove();
    } else {
      throw new IllegalArgumentException("reference.conf: neither a comment, a section nor a key: " + line);
    }
  }

  private void begin(String name) {
    var section = new Section(open.isEmpty() ? "" : path(name), String.join(" ", comment), new ArrayList<>());
    comment.clear();
    sections.add(section);
    open.push(section);
  }

  private String path(String name) {
    var section = open.element().name();
    return section.isEmpty() ? name : section + "." + name;
  }

  private Key key(String name, String value) {
    var text = String.join(" ", comment);
    int allowed = text.indexOf(ALLOWED);
    return allowed < 0
        ? new Key(path(name), value, text, "")
        : new Key(path(name), value, text.substring(0, allowed).strip(),
            text.substring(allowed + ALLOWED.length()).strip());
  }

  List<Key> keys() {
    return sections.stream().flatMap(section -> section.keys().stream()).toList();
  }

  String markdown() {
    var page = new StringBuilder("# Configuration\n\n" + String.join("\n", opening)).append("""


        This page is generated from [reference.conf](../../verticles/src/main/resources/reference.conf).
        To write it again:

        ```
        mvn -pl verticles -am test -Dtest=ConfigurationDocsTest -Dconfiguration.write=true \\
          -Dsurefire.failIfNoSpecifiedTests=false
        ```
        """);
    for (var section : sections) {
      page.append("\n## ").append(section.title())
          .append("\n\n| key | default | allowed | meaning |\n|---|---|---|---|\n");
      section.keys().forEach(key -> page.append(row(key)));
    }
    return page.toString();
  }

  private static String row(Key key) {
    return "| `" + key.name() + "` | `" + cell(key.value()) + "` | " + cell(key.allowed()) + " | "
        + cell(key.meaning()) + " |\n";
  }

  private static String cell(String text) {
    return text.replace("|", "\\|");
  }
}
