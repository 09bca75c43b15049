package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.engine.Scratch;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that writes a block to the place of another one. The checksum of the block itself is correct. */
class MisplacedBlockTest {
  private static final int KEYS = 10;
  /** Each value fills a block, so all blocks have the same size. */
  private static final int VALUE_BYTES = 8_000;

  @TempDir
  private Path directory;

  @Test
  void aBlockInThePlaceOfAnotherOneIsDamageAndNotAnAbsentKey() throws Exception {
    var values = fill();
    // Opening the database writes the log into a table file.
    Scratch.database(directory, BOOT).close();
    var lost = overwriteOneBlockWithAnother(values);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      assertThat(Scratch.one(store, Scratch.fetch(lost))).isInstanceOf(StoreAnswer.Failed.class);
      assertThat(database.damage().isFound()).isTrue();
    }
  }

  private String[] fill() {
    var random = new SplittableRandom(5);
    var values = new String[KEYS];
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < KEYS; i++) {
        values[i] = random.ints(VALUE_BYTES, ' ', 127).collect(StringBuilder::new, StringBuilder::appendCodePoint,
            StringBuilder::append).toString();
        Scratch.write(store, "k" + i, values[i]);
      }
    }
    return values;
  }

  /** @return the key whose block was overwritten */
  private String overwriteOneBlockWithAnother(String[] values) throws IOException {
    var file = fileWith(values[0]);
    var bytes = Files.readAllBytes(file);
    var text = new String(bytes, StandardCharsets.ISO_8859_1);
    var keys = new TreeMap<Integer, String>();
    for (int i = 0; i < KEYS; i++) {
      keys.put(text.indexOf(values[i]), "k" + i);
    }
    var places = keys.navigableKeySet().stream().mapToInt(place -> place - keys.firstKey()).toArray();
    int blockBytes = places[1];
    assertThat(places[3]).as("the place of the fourth block").isEqualTo(3 * blockBytes);
    System.arraycopy(bytes, places[1], bytes, places[3], blockBytes);
    Files.write(file, bytes);
    return keys.get(places[3] + keys.firstKey());
  }

  private Path fileWith(String value) throws IOException {
    try (var files = Files.list(directory.resolve(Tables.DIRECTORY))) {
      for (var file : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(value)) {
          return file;
        }
      }
    }
    throw new AssertionError("no table file has the value");
  }
}
