package dev.torc.verticles.config.file;

/** A configuration that is refused. The message is one line for the operator: the key, the value, what is allowed. */
public final class ConfigException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  private final String key;
  private final String allowed;

  /** A wrong value of a key. */
  public ConfigException(String key, Object value, String allowed) {
    this(key, allowed, key + " = " + value + " is not allowed; allowed: " + allowed);
  }

  private ConfigException(String key, String allowed, String line) {
    super(line);
    this.key = key;
    this.allowed = allowed;
  }

  /** Something wrong that is not the value of one key, such as a file that cannot be read. */
  public static ConfigException line(String line) {
    return new ConfigException("", "", oneLine(line));
  }

  /** A key that does not exist. */
  static ConfigException unknown(String key, String place, String nearest) {
    return new ConfigException(key, "",
        oneLine(key + " (" + place + ") is not a key of Torc; the nearest is " + nearest));
  }

  /** A key that stands beside the block {@code torc}. */
  static ConfigException outside(String key, String place) {
    return new ConfigException(key, "",
        oneLine(key + " (" + place + ") is not a key of Torc; write each setting in the block torc { }"));
  }

  private static String oneLine(String text) {
    return text.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
  }

  /** The same refusal, with the value as it was written and the place where it was. */
  ConfigException at(String written, String place) {
    return new ConfigException(key, allowed,
        key + " = " + written + " (" + place + ") is not allowed; allowed: " + allowed);
  }

  /** The path of the wrong key or value; empty when it is not about one key. */
  public String key() {
    return key;
  }
}
