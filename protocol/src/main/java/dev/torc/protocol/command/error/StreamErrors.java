package dev.torc.protocol.command.error;

import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Locale;

/** The errors of the commands on streams, with the texts of Redis. */
public final class StreamErrors {
  public static final String INVALID_ID = "ERR Invalid stream ID specified as stream command argument";
  public static final String ZERO_ID = "ERR The ID specified in XADD must be greater than 0-0";
  public static final String SMALL_ID = "ERR The ID specified in XADD is equal or smaller than the target "
      + "stream top item";
  public static final String EXHAUSTED = "ERR The stream has exhausted the last possible ID, unable to add more items";
  public static final String BELOW_TOP = "ERR The ID specified in XSETID is smaller than the target stream top item";
  public static final String BELOW_DELETED = "ERR The ID specified in XSETID is smaller than the provided "
      + "max_deleted_entry_id";
  public static final String FEW_ADDED = "ERR The entries_added specified in XSETID is smaller than the target stream "
      + "length";
  public static final String KEY_REQUIRED = "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE "
      + "you may want to use the MKSTREAM option to create an empty stream automatically.";
  public static final String BUSY_GROUP = "BUSYGROUP Consumer Group name already exists";
  public static final String BELOW_LAST_DELETED = "ERR The ID specified in XSETID is smaller than current "
      + "max_deleted_entry_id";

  private StreamErrors() {}

  public static String noGroup(Bytes key, Bytes group) {
    return "NOGROUP No such consumer group '" + group + "' for key name '" + key + "'";
  }

  public static String noKeyOrGroup(Bytes key, Bytes group) {
    return "NOGROUP No such key '" + key + "' or consumer group '" + group + "'";
  }

  public static String noGroupToRead(Bytes key, Bytes group) {
    return noKeyOrGroup(key, group) + " in XREADGROUP with GROUP option";
  }

  /** @param words of XGROUP or XINFO */
  public static String subcommandSyntax(List<Bytes> words) {
    return "ERR unknown subcommand or wrong number of arguments for '" + words.get(1) + "'. Try "
        + words.getFirst().text().toUpperCase(Locale.ROOT) + " HELP.";
  }
}
