package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.json.JsonException;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.QuotedWord;
import java.nio.charset.StandardCharsets;

/**
 * Reads an RDB file of Redis 5 to 8 or of Valkey, with bounded memory. The file has a header, records, and the
 * {@link Crc64} of both. A record begins with one byte, which is an opcode or the form of a key's value.
 */
public final class RdbFile {
  static final int LIBRARY = 0xf5;
  static final int EXPIRY_MILLIS = 0xfc;
  static final int DATABASE = 0xfe;
  static final int END = 0xff;
  private static final int HASH_TEMPLATE = 0xf2;
  /** In Valkey, this opcode marks slots that were moving to the server. */
  private static final int KEY_METADATA = 0xf3;
  private static final int SLOT_SIZES = 0xf4;
  private static final int MODULE_DATA = 0xf7;
  private static final int IDLE_TIME = 0xf8;
  private static final int FREQUENCY = 0xf9;
  private static final int PROPERTY = 0xfa;
  private static final int TABLE_SIZES = 0xfb;
  private static final int EXPIRY_SECONDS = 0xfd;
  private static final int STRING = 0;
  static final int MODULE_VALUE = 7;
  private static final int HEADER_BYTES = 9;
  /** Of Redis 2.6. Earlier files have no checksum. */
  private static final int FIRST_VERSION = 5;
  private static final String MODULE_LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

  private final RdbReader in;
  private final int maxBytes;
  private final KeySink sink;
  private final HashTemplates templates = new HashTemplates();
  private Dialect dialect = Dialect.REDIS;
  /** Whether the key that is being read has a member that expires. */
  private boolean hasExpiringMember;
  private boolean isAppendOnlyBase;
  private String redisVersion = "";
  private int database;
  private long expiresAtMillis;
  private int streamDatabase;
  /** The key that is being read, or else the last one; null before the first one. */
  private DumpedPart.Head head;

  /** The bytes of a file. */
  public interface Input {
    /** Returns the number of bytes that it has put into the array, or -1 at the end. */
    int read(byte[] into, int from, int most);
  }

  /** The file cannot be read. The message names the place. */
  public static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Unreadable(String why) {
      super(why);
    }
  }

  /** @param maxBytes a key with a longer string is unfit */
  public RdbFile(Input input, int maxBytes, KeySink sink) {
    this(new RdbReader(input, maxBytes), maxBytes, sink);
  }

  private RdbFile(RdbReader in, int maxBytes, KeySink sink) {
    this.in = in;
    this.maxBytes = maxBytes;
    this.sink = sink;
  }

  /**
   * Passes on the value in a payload of DUMP. False if its checksum is wrong or its form is unknown; the sink has got
   * nothing then.
   */
  public static boolean readPayload(DumpedPart.Head head, Bytes payload, int maxBytes, KeySink sink) {
    if (DumpPayload.isDamaged(payload.array())) {
      return false;
    }
    var file = new RdbFile(new RdbReader(payload, maxBytes), maxBytes, sink);
    file.dialect = DumpPayload.dialect(payload.array());
    file.head = head;
    try {
      if (DumpPayload.isOfModule(payload) && file.isUnreadableDocument(new RdbReader(payload, maxBytes))) {
        return false;
      }
      int form = file.dialect.form(file.in);
      if (file.isKnown(form)) {
        file.value(form);
      }
      return file.isKnown(form);
    } catch (RdbReader.Refused refused) {
      sink.onUnfit(head, "its DUMP cannot be decoded");
      return true;
    }
  }

  private boolean isUnreadableDocument(RdbReader payload) {
    dialect.form(payload);
    long id = payload.unsigned();
    return DumpedDocument.isOfModule(id) && !DumpedDocument.isReadable(id);
  }

  /**
   * Passes on all of the snapshot, and returns its length. In an append-only file, commands follow it.
   *
   * @throws Unreadable possibly after the sink has got wrong data, because the checksum comes last
   */
  public long read() {
    try {
      header();
      for (int first = in.u8(); first != END; first = in.u8()) {
        record(first);
      }
      long computed = in.checksum();
      long stored = in.little(Long.BYTES);
      if (stored != 0 && stored != computed) {
        throw new Unreadable("is damaged: the checksum at byte " + (in.offset() - Long.BYTES)
            + " is not that of the bytes before it");
      }
      long length = in.offset();
      if (!in.isAtEnd() && !beginsCommands(in.u8())) {
        throw new Unreadable("has more data behind its end at byte " + length);
      }
      return length;
    } catch (RdbReader.Refused refused) {
      if (templates.isFull()) {
        throw new Unreadable("has templates of hashes that need more than " + HashTemplates.MAX_BYTES + " bytes"
            + place() + ". Import from a server with --scan");
      }
      throw new Unreadable((in.isCutShort() ? "is cut short" : "is damaged") + place());
    }
  }

  /** Whether the commands of an append-only file can begin with this byte. A hash sign begins an annotation. */
  public static boolean beginsCommands(int first) {
    return first == '*' || first == '#';
  }

  /** Whether the snapshot is of an append-only directory, whose other files have the later writes. */
  public boolean isAppendOnlyBase() {
    return isAppendOnlyBase;
  }

  /** Of the server that has written the snapshot; empty if it is unknown. */
  public String redisVersion() {
    return redisVersion;
  }

  /** The database of the commands that follow a snapshot which a replica has sent. */
  public int streamDatabase() {
    return streamDatabase;
  }

  private String place() {
    return " at byte " + in.offset() + (head == null ? "" : ", in or behind the key " + head);
  }

  private void header() {
    var text = new StringBuilder();
    while (text.length() < HEADER_BYTES && !in.isAtEnd()) {
      text.append((char) in.u8());
    }
    if (!text.toString().matches("REDIS\\d{4}|VALKEY\\d{3}")) {
      throw new Unreadable("is no RDB file: it begins with "
          + QuotedWord.of(Bytes.of(text.toString().getBytes(StandardCharsets.ISO_8859_1)))
          + "; allowed: REDIS or VALKEY, and a version");
    }
    dialect = text.charAt(0) == 'V' ? Dialect.VALKEY : Dialect.REDIS;
    int version = Integer.parseInt(text.substring(dialect == Dialect.VALKEY ? 6 : 5));
    if (version < FIRST_VERSION) {
      throw new Unreadable("has RDB version " + version + "; allowed: " + FIRST_VERSION
          + " and later. Start Redis on it, and import from that server");
    }
  }

  private void record(int first) {
    switch (first) {
      case DATABASE -> database = (int) Math.min(Integer.MAX_VALUE, in.size());
      case EXPIRY_MILLIS -> expiresAtMillis = Math.max(1, in.little(Long.BYTES));
      case EXPIRY_SECONDS -> expiresAtMillis = Math.max(1, 1_000 * in.signed(Integer.BYTES));
      case PROPERTY -> property(in.string().text(), in.string());
      case TABLE_SIZES -> in.skipNumbers(2);
      case SLOT_SIZES -> in.skipNumbers(3);
      case IDLE_TIME -> in.skipNumbers(1);
      case FREQUENCY -> in.u8();
      case LIBRARY -> library();
      case MODULE_DATA -> sink.onLeftOut("the data that the module " + module(in.unsigned()) + " keeps beside keys");
      case KEY_METADATA -> keyMetadata();
      default -> {
        if (first == HASH_TEMPLATE && dialect == Dialect.REDIS) {
          templates.add(in);
        } else if (!dialect.isMark(first)) {
          key(first);
        }
      }
    }
  }

  private void property(String name, Bytes value) {
    in.takeSkipped();
    isAppendOnlyBase |= name.equals("aof-base") && value.isWord("1");
    if (name.equals("repl-stream-db")) {
      streamDatabase = (int) Math.max(0, Decimal.parse(value).orElse(0));
    } else if (name.equals("redis-ver")) {
      redisVersion = value.text();
    }
  }

  private void library() {
    var text = in.string();
    long skipped = in.takeSkipped();
    if (skipped > 0) {
      throw new Unreadable("has a library of " + skipped + " bytes" + place() + "; allowed: " + maxBytes);
    }
    sink.onLibrary(text);
  }

  private void keyMetadata() {
    if (dialect == Dialect.VALKEY) {
      throw new Unreadable("was saved while slots moved to its server. Save it again when they have moved");
    }
    for (long left = in.size(); left > 0; left--) {
      in.little(Integer.BYTES);
      in.skipModuleItems();
    }
    sink.onLeftOut("the data that modules have attached to keys");
  }

  private boolean isKnown(int form) {
    return dialect.lackedType(form).isPresent() || (dialect.shares(form) && (form == STRING || form == MODULE_VALUE
        || DumpedStream.isForm(form) || DumpedCollection.type(form).isPresent()));
  }

  private void key(int form) {
    if (!isKnown(form)) {
      throw new Unreadable("is damaged, or of a later version: it has a record of the unknown kind " + form + place()
          + ". If Redis loads it, import from that server with --scan");
    }
    head = new DumpedPart.Head(database, in.string(), expiresAtMillis);
    expiresAtMillis = 0;
    value(form);
  }

  /** After a string that is too long or a member that expires, the rest of the value is read and dropped. */
  private void value(int form) {
    var parts = new PartCutter(head, sink);
    var type = DumpedCollection.type(form);
    var why = "";
    hasExpiringMember = false;
    if (form == STRING) {
      var value = new DumpPayload.Content.Value(in.string());
      ifFits(() -> sink.onPart(new DumpedPart(head, value, true, true)));
    } else if (type.isPresent()) {
      DumpedCollection.read(form, in, templates, element -> {
        hasExpiringMember |= !DumpedCollection.fits(type.get(), element);
        ifFits(() -> parts.add(type.get(), element));
      });
      ifFits(parts::end);
      why = hasExpiringMember ? "members of the set expire. Torc has no expiries of members" : "";
    } else if (DumpedStream.isForm(form)) {
      var state = DumpedStream.read(form, in, entry -> ifFits(() -> parts.add(entry)));
      ifFits(() -> parts.end(state));
    } else if (form == MODULE_VALUE) {
      long id = in.unsigned();
      why = DumpedDocument.isOfModule(id) ? document(id) : "Torc lacks the module type " + module(id);
    } else {
      Dialect.skip(form, in);
      why = "Torc lacks the type " + dialect.lackedType(form).orElseThrow();
    }
    long skipped = in.takeSkipped();
    if (skipped > 0 || !why.isEmpty()) {
      sink.onUnfit(head, why.isEmpty() ? tooLong(skipped, maxBytes) : why);
    }
  }

  /** Returns why the document is unfit, or else an empty text. */
  private String document(long id) {
    if (!DumpedDocument.isReadable(id)) {
      in.skipModuleItems();
      return "its JSON has an encoding that Torc does not read. Import it from a server with --scan";
    }
    try {
      DumpedDocument.read(id, in, maxBytes).ifPresent(it -> sink.onPart(new DumpedPart(head, it, true, true)));
      return "";
    } catch (JsonException unfit) {
      return "its JSON is refused: " + unfit.getMessage();
    }
  }

  /** Why a key with such a string is unfit. */
  public static String tooLong(long bytes, int maxBytes) {
    return "it has a string of " + bytes + " bytes; allowed: " + maxBytes + " (client.max-bulk)";
  }

  private interface Step {
    void run();
  }

  private void ifFits(Step step) {
    if (!in.hasSkipped() && !hasExpiringMember) {
      step.run();
    }
  }

  /** Skips the data of a module, and returns the name of its type: nine letters of six bits each. */
  private String module(long id) {
    var name = new StringBuilder();
    for (int shift = Long.SIZE - 6; name.length() < 9; shift -= 6) {
      name.append(MODULE_LETTERS.charAt((int) (id >>> shift) & 0x3f));
    }
    in.skipModuleItems();
    return name.toString();
  }
}
