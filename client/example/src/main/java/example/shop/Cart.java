package example.shop;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The items that a customer has chosen, as an observed-remove set. Each addition has an id, and a removal records the
 * ids that it has seen. So a merge brings no removed item back, and loses no concurrent addition.
 *
 * @param added the item of each addition that was not removed
 * @param removed these ids stay, because a write that has not seen the removal may still arrive
 */
public record Cart(Map<UUID, String> added, Set<UUID> removed) {
  public static final Cart EMPTY = new Cart(Map.of(), Set.of());

  public List<String> items() {
    return added.values().stream().distinct().sorted().toList();
  }

  public Cart with(String item) {
    return merge(new Cart(Map.of(UUID.randomUUID(), item), Set.of()));
  }

  public Cart without(String item) {
    var seen = new HashSet<>(added.keySet());
    seen.removeIf(id -> !added.get(id).equals(item));
    return merge(new Cart(Map.of(), seen));
  }

  public Cart emptied() {
    return merge(new Cart(Map.of(), added.keySet()));
  }

  public Cart merge(Cart other) {
    var allRemoved = new HashSet<>(removed);
    allRemoved.addAll(other.removed);
    var allAdded = new HashMap<>(added);
    allAdded.putAll(other.added);
    allAdded.keySet().removeAll(allRemoved);
    return new Cart(allAdded, allRemoved);
  }
}
