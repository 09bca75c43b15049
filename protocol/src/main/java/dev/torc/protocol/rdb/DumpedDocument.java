package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.json.JsonText;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A JSON document as the value of Redis's module. Torc writes it as text, which RedisJSON reads from 2.0 on.
 *
 * @param text canonical
 */
public record DumpedDocument(Bytes text) implements DumpPayload.Content {
  /** The name {@code ReJSON-RL} in nine letters of six bits. Ten bits follow with the version of the encoding. */
  private static final long MODULE_TYPE = 0x45e25238df912c00L;
  private static final int VERSION_MASK = 0x3ff;

  /** The text, and the name of an index that no release uses any more. */
  private static final int WITH_INDEX = 2;
  private static final int AS_TEXT = 3;
  private static final int AS_CBOR = 4;
  private static final int STRING_ITEM = 5;

  /** Redis before 8 lets commands nest a document deeper than its parser takes it. */
  static final int MAX_DEPTH = 2 * JsonText.MAX_DEPTH;

  static boolean isOfModule(long moduleId) {
    return (moduleId & ~VERSION_MASK) == MODULE_TYPE;
  }

  static boolean isReadable(long moduleId) {
    long version = moduleId & VERSION_MASK;
    return isOfModule(moduleId) && version >= WITH_INDEX && version <= AS_CBOR;
  }

  /** @throws JsonException if the text is no JSON, or too long */
  public static DumpedDocument of(Bytes json, int maxBytes) {
    return of(json, maxBytes, bytes -> {});
  }

  private static DumpedDocument of(Bytes json, int maxBytes, LongConsumer onMemory) {
    return new DumpedDocument(JsonText.parse(json, MAX_DEPTH, maxBytes, onMemory).bytes());
  }

  /**
   * Reads all items of the module.
   *
   * @return empty if the reader has skipped the value
   * @throws JsonException if the items are whole, but hold no document that fits
   */
  static Optional<DumpedDocument> read(long moduleId, RdbReader in, int maxBytes) {
    RdbReader.check(in.size() == STRING_ITEM);
    var stored = in.string();
    in.skipModuleItems();
    return in.hasSkipped()
        ? Optional.empty()
        : Optional.of(of((moduleId & VERSION_MASK) == AS_CBOR ? Cbor.toJson(stored, maxBytes) : stored, maxBytes,
            in::take));
  }

  RdbWriter write(RdbWriter out) {
    return out.size(MODULE_TYPE | AS_TEXT).size(STRING_ITEM).text(text).size(0);
  }
}
