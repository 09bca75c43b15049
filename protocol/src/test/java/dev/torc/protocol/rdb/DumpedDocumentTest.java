package dev.torc.protocol.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The values of RedisJSON in payloads and files. The bytes follow from its source, and from RFC 8949 and 8746. */
class DumpedDocumentTest {
  private static final DumpedPart.Head HEAD = new DumpedPart.Head(3, Bytes.of("d"), 9);
  private static final String MODULE = "078145e25238df912c";

  private final List<Object> found = new ArrayList<>();
  private final KeySink sink = new KeySink() {
    @Override
    public void onPart(DumpedPart part) {
      found.add(((DumpedDocument) part.content()).text().text());
    }

    @Override
    public void onUnfit(DumpedPart.Head head, String why) {
      found.add(why);
    }
  };

  private boolean read(String hex) {
    return RdbFile.readPayload(HEAD, DumpPayloadTest.sealed(HexFormat.of().parseHex(hex.replace(" ", "")), 12), 100,
        sink);
  }

  @Test
  void aDocumentIsWrittenAsTheTextOfTheThirdEncoding() {
    var document = new DumpedDocument(Bytes.of("[1]"));
    assertThat(HexFormat.of().formatHex(DumpPayload.of(document).array())).startsWith(MODULE + "0305035b315d000a00");
    assertThat(DumpPayload.read(DumpPayload.of(document), 100)).isEqualTo(document);
  }

  @Test
  void eachEncodingOfRedisGivesTheCanonicalText() {
    read(MODULE + "02 05 04 5b20315d 02 00 00");
    read(MODULE + "03 05 c007 00");
    read(MODULE + "04 05 1e a2 6161 83 f6 21 f93e00 6162 83 d84842ff01 d85442cd34 da00010000429a3e 00");
    assertThat(found).containsExactly("[1]", "7", "{\"a\":[null,-2,1.5],\"b\":[[-1,1],[0.3],[0.3]]}");
  }

  @Test
  void aDumpInALaterEncodingIsLeftToJsonGet() {
    assertThat(read(MODULE + "05 05 02 0001 00")).isFalse();
    assertThat(found).isEmpty();
  }

  @Test
  void aFileGoesOnAfterADocumentThatIsUnfit() {
    var file = new ByteArrayOutputStream();
    var writer = new RdbFileWriter(file::writeBytes, new RdbFileWriter.Spool() {
      @Override
      public void add(Bytes item) {
        throw new AssertionError("a document has one part");
      }

      @Override
      public void drain(Consumer<Bytes> items) {}
    });
    List.of("{", "1".repeat(200), "{\"a\":1}")
        .forEach(text -> writer.add(new DumpedPart(HEAD, new DumpedDocument(Bytes.of(text)), true, true)));
    writer.end();
    new RdbFile(new ByteArrayInputStream(file.toByteArray())::read, 100, sink).read();
    assertThat(found).containsExactly("its JSON is refused: EOF while parsing an object at line 1 column 1",
        RdbFile.tooLong(200, 100), "{\"a\":1}");
  }
}
