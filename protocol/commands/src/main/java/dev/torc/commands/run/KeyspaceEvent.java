package dev.torc.commands.run;

import dev.torc.commands.keyspace.KeyName;
import dev.torc.protocol.collection.ValueType;

/**
 * A notification about a key, with the name that Redis gives it.
 *
 * @param letter its class in {@code notify-keyspace-events}
 */
public record KeyspaceEvent(char letter, String name, KeyName key) {
  /** Whether a list, a sorted set or a stream may have got elements, so that a blocked client tries again. */
  public boolean addsElements() {
    return addsElements(name);
  }

  public static boolean addsElements(String name) {
    return switch (name) {
      case "lpush", "rpush", "sortstore", "zadd", "zincr", "zunionstore", "zinterstore", "zdiffstore", "zrangestore",
          "georadiusstore", "geosearchstore", "xadd", "xgroup-setid", "xgroup-destroy", "rename_to", "move_to",
          "copy_to", "restore" ->
        true;
      default -> false;
    };
  }

  static char letterOf(ValueType type) {
    return switch (type) {
      case STRING, SEGMENTS -> '$';
      case HASH -> 'h';
      case SET -> 's';
      case SORTED_SET -> 'z';
      case LIST -> 'l';
      case STREAM -> 't';
      case JSON -> 'd';
    };
  }
}
