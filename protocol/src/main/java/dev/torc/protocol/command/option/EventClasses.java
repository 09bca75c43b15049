package dev.torc.protocol.command.option;

import java.util.Optional;

/**
 * The value of {@code notify-keyspace-events}: which classes of events are sent ({@code g$lshzxetdnm}), and to which
 * channels ({@code K}, {@code E}).
 *
 * @param letters each class once, in the order in which Redis returns them
 */
public record EventClasses(String letters) {
  public static final EventClasses NONE = new EventClasses("");
  /** The classes that {@code A} stands for. */
  private static final String ALL = "g$lshzxetd";
  private static final String BESIDE = "nKEm";
  private static final String OF_KEY = "K";
  private static final String OF_EVENT = "E";

  /** Empty if one of the letters is unknown. */
  public static Optional<EventClasses> parse(String asked) {
    if (!asked.chars().allMatch(letter -> ("A" + ALL + BESIDE).indexOf(letter) >= 0)) {
      return Optional.empty();
    }
    boolean isAll = asked.indexOf('A') >= 0 || ALL.chars().allMatch(letter -> asked.indexOf(letter) >= 0);
    var letters = new StringBuilder(isAll ? "A" : "");
    for (char letter : (isAll ? "KEm" : ALL + BESIDE).toCharArray()) {
      if (asked.indexOf(letter) >= 0) {
        letters.append(letter);
      }
    }
    return Optional.of(new EventClasses(letters.toString()));
  }

  /** Whether events of any class are sent. */
  public boolean isOn() { return namesKeys() || namesEvents(); }

  /** Whether each event is sent to the channel of its key. */
  public boolean namesKeys() {
    return letters.contains(OF_KEY);
  }

  /** Whether each event is sent to the channel of its kind. */
  public boolean namesEvents() {
    return letters.contains(OF_EVENT);
  }

  /** @param letter of a class */
  public boolean sends(char letter) {
    return isOn() && (letters.indexOf(letter) >= 0 || letters.indexOf('A') >= 0 && ALL.indexOf(letter) >= 0);
  }
}
