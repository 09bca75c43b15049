package dev.torc.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that splice a text agree with a tree of maps and lists, on random documents and paths. */
class DocumentModelTest {
  private static final List<String> NAMES = List.of("a", "b", "c", "],\\\"");

  private final Model model = new Model();
  private Random random;

  /** A value of the tree. It holds a map or a list of cells, a number, or the text of another scalar. */
  private static final class Cell {
    private Object value;
    private boolean isDeleted;

    private Cell(Object value) {
      this.value = value;
    }
  }

  private record Step(String text, Function<Cell, Stream<Cell>> select) {}

  @SuppressWarnings("unchecked")
  private static List<Cell> children(Cell cell) {
    return switch (cell.value) {
      case Map<?, ?> map -> List.copyOf((Collection<Cell>) map.values());
      case List<?> list -> (List<Cell>) list;
      default -> List.of();
    };
  }

  private static Stream<Cell> descendants(Cell cell) {
    return Stream.concat(Stream.of(cell), children(cell).stream().flatMap(DocumentModelTest::descendants));
  }

  private static Stream<Cell> member(Cell cell, String name) {
    return Stream.ofNullable(cell.value instanceof Map<?, ?> map ? (Cell) map.get(name) : null);
  }

  private static Stream<Cell> items(Cell cell, int from, int to) {
    return cell.value instanceof List<?> ? children(cell).stream().limit(to).skip(from) : Stream.empty();
  }

  private static String text(Cell cell) {
    return switch (cell.value) {
      case Map<?, ?> map -> map.entrySet().stream().map(it -> "\"" + it.getKey() + "\":" + text((Cell) it.getValue()))
          .collect(Collectors.joining(",", "{", "}"));
      case List<?> _ -> text(children(cell));
      default -> cell.value.toString();
    };
  }

  private static String text(List<Cell> cells) {
    return cells.stream().map(DocumentModelTest::text).collect(Collectors.joining(",", "[", "]"));
  }

  private static Object value(Random random, int depth) {
    int kind = random.nextInt(depth == 0 ? 3 : 8);
    if (kind < 3) {
      return kind < 2
          ? (Object) random.nextLong(4)
          : List.<Object>of("null", 0.5, "\"[\\\\\"", "\"}\"").get(random.nextInt(4));
    }
    var map = new LinkedHashMap<String, Cell>();
    random.ints(random.nextInt(5), 0, NAMES.size()).boxed().toList()
        .forEach(name -> map.put(NAMES.get(name), new Cell(value(random, depth - 1))));
    return kind < 6 ? map : new ArrayList<>(map.values());
  }

  private Step step() {
    var name = NAMES.get(random.nextInt(NAMES.size()));
    int index = random.nextInt(3);
    return switch (random.nextInt(8)) {
      case 0 -> new Step("[\"" + name + "\"]", cell -> member(cell, name));
      case 1 -> new Step(".*", cell -> children(cell).stream());
      case 2 -> new Step("..a", cell -> descendants(cell).flatMap(it -> member(it, "a")));
      case 3 -> new Step("..*", cell -> descendants(cell).flatMap(it -> children(it).stream()));
      case 4 -> new Step("[" + index + ",0]", cell -> Stream.concat(items(cell, index, index + 1), items(cell, 0, 1)));
      case 5 -> new Step("[1:" + (1 + index) + "]", cell -> items(cell, 1, 1 + index));
      case 6 -> new Step("[?(@.b)]", cell -> children(cell).stream().filter(it -> member(it, "b").count() > 0));
      default -> new Step("[?(@>=" + (1 + index) + ")]",
          cell -> children(cell).stream()
              .filter(it -> it.value instanceof Number number && number.doubleValue() >= 1 + index));
    };
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void randomChangesHaveTheEffectsOfATree(long seed) {
    random = new Random(seed);
    int matched = 0;
    for (int round = 0; round < 2_000; round++) {
      var root = new Cell(value(random, 4));
      model.execute("JSON.SET d $ " + text(root));
      for (int i = 0; i < 3 && !model.ask("EXISTS d").equals("0"); i++) {
        var path = new StringBuilder("$");
        var matches = List.of(root);
        for (var step : Stream.generate(this::step).limit(random.nextInt(1, 4)).toList()) {
          path.append(step.text);
          matches = matches.stream().flatMap(step.select).toList();
        }
        var before = text(root);
        assertThat(model.ask("JSON.GET d " + path)).as("%s in %s", path, before).isEqualTo(text(matches));
        var command = change(root, path.toString(), matches);
        assertThat(model.ask("JSON.GET d")).as("%s on %s", command, before)
            .isEqualTo(
                command.startsWith("JSON.DEL") && !matches.isEmpty() && children(root).isEmpty() ? "nil" : text(root));
        matched += matches.isEmpty() ? 0 : 1;
      }
    }
    assertThat(matched).isGreaterThan(500);
  }

  /** Changes both, and returns the command. */
  private String change(Cell root, String path, List<Cell> matches) {
    long seed = random.nextLong();
    Supplier<Object> value = () -> value(new Random(seed), 1);
    var json = text(new Cell(value.get()));
    var arrays = matches.stream().filter(it -> it.value instanceof List<?>).map(DocumentModelTest::children).toList();
    var command = switch (random.nextInt(6)) {
      case 0 -> each(matches, it -> it.value = value.get(), "JSON.SET d # " + json + " XX");
      case 1 -> each(matches, it -> it.isDeleted = true, "JSON.DEL d #");
      case 2 -> each(arrays, it -> it.add(new Cell(value.get())), "JSON.ARRAPPEND d # " + json);
      case 3 -> each(arrays, it -> it.addFirst(new Cell(value.get())), "JSON.ARRINSERT d # 0 " + json);
      case 4 -> each(arrays, it -> it.subList(0, Math.min(1, it.size())).clear(), "JSON.ARRPOP d # 0");
      default -> each(matches, it -> it.value = switch (it.value) {
        case Long number -> number + 2;
        case Double number -> number + 2;
        default -> it.value;
      }, "JSON.NUMINCRBY d # 2");
    };
    descendants(root).toList().forEach(cell -> {
      if (cell.value instanceof Map<?, ?> map) {
        map.values().removeIf(it -> ((Cell) it).isDeleted);
      } else if (cell.value instanceof List<?> list) {
        list.removeIf(it -> ((Cell) it).isDeleted);
      }
    });
    assertThat(model.execute(command.replace("#", path))).isNotInstanceOf(RespValue.Error.class);
    return command.replace("#", path);
  }

  private static <T> String each(List<T> targets, Consumer<T> change, String command) {
    targets.forEach(change);
    return command;
  }
}
