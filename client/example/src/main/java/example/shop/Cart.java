package example.shop;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The items that a customer has chosen. */
public record Cart(SortedSet<String> items) {
  public static final Cart EMPTY = new Cart(new TreeSet<>());

  public Cart with(String item) {
    return union(new Cart(new TreeSet<>(List.of(item))));
  }

  /** No item of concurrent changes is lost. */
  public Cart union(Cart other) {
    var all = new TreeSet<>(items);
    all.addAll(other.items);
    return new Cart(all);
  }
}
