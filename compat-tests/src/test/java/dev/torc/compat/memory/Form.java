package dev.torc.compat.memory;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * One line of {@code memory/forms.txt}, which explains the marks and the placeholders.
 *
 * @param shapes a regular expression for the names of its shapes
 * @param inRedis the template with the same effect in Redis
 */
record Form(String shapes, String marks, String template, String inRedis) {
  private static final String SCRIPT = "return redis.call('EXISTS', unpack(KEYS))";
  private static final String SCRIPT_SHA = "c51824852fbdbeba1c840f956a55ab94b66d69fe";
  private static final String LIBRARY = "#!lua name=large\nredis.register_function{function_name='count', "
      + "callback=function(keys) return redis.call('EXISTS', unpack(keys)) end, flags={'no-writes'}}";
  /** What DUMP answers for the integer 10. */
  private static final String DUMP = "\u0000\u00c0\n\t\u0000\u00bem\u0006\u0089Z(\u0000\n";

  static List<Form> all() {
    try (var file = Form.class.getResourceAsStream("/memory/forms.txt")) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#")).map(Form::parse).toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  static Form parse(String line) {
    var columns = line.split(" +", 3);
    var templates = columns[2].split(" => ", 2);
    return new Form(".*(" + columns[0] + ").*", columns[1], templates[0], templates[templates.length - 1]);
  }

  boolean has(char mark) {
    return marks.indexOf(mark) >= 0;
  }

  boolean fits(Shape shape) {
    return shape.toString().matches(shapes);
  }

  /** The rows of its commands in the command table. */
  List<CommandSpec> specs() {
    return Stream.of(template.split(" ; ", -1))
        .map(command -> CommandTable.find(Stream.of(command.split(" ", -1))
            .map(word -> Bytes.of(word.getBytes(StandardCharsets.UTF_8))).toList()))
        .toList();
  }

  boolean onlyReads() {
    return specs().stream().allMatch(spec -> spec.flags().contains("readonly"));
  }

  boolean runsInScripts() {
    return !template.startsWith("KV.") && !template.startsWith("CLUSTER")
        && specs().stream().noneMatch(spec -> spec.flags().contains("noscript"));
  }

  /** One request for each key or element that the template repeats for. A request is a sequence of commands. */
  static List<List<List<String>>> requests(String template, Shape shape) {
    var words = List.of(template.split(" ", -1));
    var requests = new ArrayList<List<List<String>>>();
    for (var key : words.contains("$key") ? shape.keys() : shape.keys().subList(0, 1)) {
      for (var id : words.contains("$id") ? shape.ids() : shape.ids().subList(0, 1)) {
        requests.add(Stream.of(template.split(" ; ", -1)).map(command -> Stream.of(command.split(" ", -1))
            .flatMap(word -> expand(word, shape, key, id).stream()).toList()).toList());
      }
    }
    return requests;
  }

  private static List<String> expand(String word, Shape shape, String key, String id) {
    return switch (word) {
      case "$key", "$first" -> List.of(key);
      case "$last" -> List.of(shape.keys().getLast());
      case "$to" -> List.of(Shape.destination(key));
      case "$keys" -> shape.keys();
      case "$nkeys" -> List.of(Integer.toString(shape.keys().size()));
      case "$keys=small" -> withSmallValues(shape.keys());
      case "$zeros" -> Collections.nCopies(shape.keys().size(), "0");
      case "$news" -> Collections.nCopies(shape.keys().size(), ">");
      case "$id" -> List.of(id);
      case "$ids" -> shape.ids();
      case "$later" -> shape.ids().subList(1, shape.ids().size());
      case "$n" -> List.of(Integer.toString(shape.elements()));
      case "$ids=small" -> withSmallValues(shape.ids());
      case "$large" -> List.of(Scale.value(shape.elements() - 1));
      case "$document" ->
        List.of("{\"a\":[1,2],\"n\":1,\"t\":true,\"s\":\"" + "x".repeat(Scale.value(0).length() / 2) + "\"}");
      case "$empty" -> List.of("");
      case "$script" -> List.of(SCRIPT);
      case "$sha" -> List.of(SCRIPT_SHA);
      case "$library" -> List.of(LIBRARY);
      case "$dump" -> List.of(DUMP);
      case "$deadline" -> List.of(Long.toString(System.currentTimeMillis() + 30_000));
      case "$unique" -> List.of(Long.toHexString(System.nanoTime()));
      default -> List.of(word);
    };
  }

  private static List<String> withSmallValues(List<String> names) {
    return names.stream().flatMap(name -> Stream.of(name, "small")).toList();
  }
}
