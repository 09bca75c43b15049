package dev.torc.script;

import dev.torc.protocol.Bytes;
import dev.torc.script.code.CodeLimit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.ToLongFunction;

/** The libraries that exist at the same time. No two of them register a function of the same name. */
public final class FunctionLibraries {
  public static final FunctionLibraries NONE = new FunctionLibraries(List.of());
  /** Code can compute names and descriptions, so the limit of its text does not bound them. */
  private static final long MAX_COMPUTED_BYTES = 10 << 20;
  private static final long FUNCTION_BYTES = 100;

  private final List<FunctionLibrary> all;
  /** By their names in lower case, because FCALL does not distinguish upper and lower case. */
  private final SequencedMap<String, Found> functions = new LinkedHashMap<>();

  /** A function and its library. */
  public record Found(FunctionLibrary library, FunctionLibrary.Function function) {}

  private FunctionLibraries(List<FunctionLibrary> all) {
    this.all = List.copyOf(all);
    for (var library : all) {
      for (var function : library.functions()) {
        var other = functions.putIfAbsent(function.name().toLowerCase(Locale.ROOT), new Found(library, function));
        if (other != null && other.library != library) {
          throw new ScriptException("Function " + function.name() + " already exists");
        }
      }
    }
  }

  /** Libraries that the cluster has stored. No limit holds for them. */
  public static FunctionLibraries stored(List<FunctionLibrary> all) {
    return new FunctionLibraries(all);
  }

  /** In the order in which they were added. */
  public List<FunctionLibrary> all() {
    return all;
  }

  public int functions() {
    return all.stream().mapToInt(library -> library.functions().size()).sum();
  }

  public Optional<Found> find(Bytes function) {
    return Optional.ofNullable(functions.get(function.text().toLowerCase(Locale.ROOT)));
  }

  public Optional<FunctionLibrary> library(String name) {
    return all.stream().filter(library -> library.name().equals(name)).findFirst();
  }

  /**
   * @param replaces whether a library of the same name may exist
   * @throws ScriptException if the library, or one of its functions, exists already, or if they grow beyond a limit
   */
  public FunctionLibraries with(FunctionLibrary added, boolean replaces) {
    return with(added, replaces, CodeLimit.NEW);
  }

  /** @param limit for the code of all libraries */
  public FunctionLibraries with(FunctionLibrary added, boolean replaces, CodeLimit limit) {
    if (!replaces && library(added.name()).isPresent()) {
      throw new ScriptException("Library '" + added.name() + "' already exists");
    }
    var next = new ArrayList<>(without(added.name()));
    next.add(added);
    Script.checkCodeBytes(sumIfGrown(next, FunctionLibrary::codeBytes), limit);
    if (sumIfGrown(next, FunctionLibraries::computedBytes) > MAX_COMPUTED_BYTES) {
      throw new ScriptException("the names and descriptions of all functions need over " + MAX_COMPUTED_BYTES
          + " bytes more than their code");
    }
    return new FunctionLibraries(next);
  }

  /** Otherwise 0. So stored libraries above a limit can be replaced by smaller ones. */
  private long sumIfGrown(List<FunctionLibrary> next, ToLongFunction<FunctionLibrary> bytes) {
    long sum = next.stream().mapToLong(bytes).sum();
    return sum > all.stream().mapToLong(bytes).sum() ? sum : 0;
  }

  private static long computedBytes(FunctionLibrary library) {
    long bytes = library.functions().stream()
        .mapToLong(it -> FUNCTION_BYTES + it.name().length() + it.description().map(Bytes::size).orElse(0)).sum();
    return Math.max(0, bytes - library.text().size());
  }

  /** @throws ScriptException if there is no such library */
  public FunctionLibraries delete(String name) {
    if (library(name).isEmpty()) {
      throw new ScriptException("Library not found");
    }
    return new FunctionLibraries(without(name));
  }

  /**
   * Without the libraries of which the texts are other versions. So a function can move from one of them to another.
   *
   * @throws ScriptException if a text names no library
   */
  public FunctionLibraries withoutReplacedBy(List<Bytes> texts) {
    var byName = new LinkedHashMap<String, Bytes>();
    texts.forEach(text -> byName.put(LibraryLine.of(text).name(), text));
    var kept = all.stream().filter(it -> byName.getOrDefault(it.name(), it.text()).equals(it.text())).toList();
    return new FunctionLibraries(kept);
  }

  private List<FunctionLibrary> without(String name) {
    return all.stream().filter(library -> !library.name().equals(name)).toList();
  }
}
