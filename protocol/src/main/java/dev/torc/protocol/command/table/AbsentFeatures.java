package dev.torc.protocol.command.table;

import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The features of Redis 8 that Torc lacks. Their commands are unknown, and the error says why. */
final class AbsentFeatures {
  private static final String VECTOR_SETS = "VADD VCARD VDIM VEMB VGETATTR VINFO VISMEMBER VLINKS VRANDMEMBER VRANGE "
      + "VREM VSETATTR VSIM";
  private static final String ARRAYS = "ARCOUNT ARDEL ARDELRANGE ARGET ARGETRANGE ARGREP ARINFO ARINSERT ARLASTITEMS "
      + "ARLEN ARMGET ARMSET ARNEXT AROP ARRING ARSCAN ARSEEK ARSET";
  private static final int MAX_NAME_BYTES = 32;

  private AbsentFeatures() {}

  /** It begins as Redis's error does, because clients test for a feature by these words. */
  static Optional<String> error(Bytes name) {
    return name.size() > MAX_NAME_BYTES
        ? Optional.empty()
        : feature(name.text().toUpperCase(Locale.ROOT))
            .map(it -> "ERR unknown command '" + name.text() + "', because Torc does not have Redis's " + it);
  }

  private static Optional<String> feature(String name) {
    return Optional.ofNullable(switch (name.substring(0, name.indexOf('.') + 1)) {
      case "FT." -> "search";
      case "TS." -> "time series";
      case "BF.", "CF.", "CMS.", "TOPK.", "TDIGEST." -> "probabilistic types";
      default -> isAmong(name, VECTOR_SETS) ? "vector sets" : isAmong(name, ARRAYS) ? "arrays" : null;
    });
  }

  private static boolean isAmong(String name, String names) {
    return List.of(names.split(" ")).contains(name);
  }
}
