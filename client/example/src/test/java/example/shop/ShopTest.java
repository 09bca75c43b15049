package example.shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.torc.client.Codec;
import dev.torc.client.Consistency;
import dev.torc.client.TorcOptions;
import dev.torc.junit.TorcCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ShopTest {
  @RegisterExtension
  static final TorcCluster CLUSTER = TorcCluster.of(3);

  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Test
  void aCartThatWasChangedOnBothSidesOfAPartitionHasAllChanges() throws Exception {
    var east = shopBeside(1);
    var west = shopBeside(3);
    CLUSTER.client().keys(Codec.json(Cart.class)).at(Consistency.ALL).set("cart:7", Cart.EMPTY.with("tea")).await();

    CLUSTER.node(3).cutOff();
    assertEquals("{\"items\":[\"milk\",\"tea\"]}", send("POST", east, "/carts/7/milk"));
    assertEquals("{\"items\":[]}", send("DELETE", west, "/carts/7/tea"));
    assertEquals("{\"items\":[\"bread\"]}", send("POST", west, "/carts/7/bread"));
    CLUSTER.node(3).reconnect();

    // The two nodes that are left are a quorum, and each has the writes of one side.
    CLUSTER.node(2).kill();
    assertEquals("{\"order\":1,\"items\":[\"bread\",\"milk\"]}", send("POST", west, "/orders/7"));
    assertEquals("{\"order\":2,\"items\":[]}", send("POST", west, "/orders/7"));
  }

  /** A shop that reaches only this node, as if the partition separated it from the others too. */
  private static Shop shopBeside(int node) {
    var options = TorcOptions.defaults().withSeedsOnly().withTimeout(Duration.ofSeconds(50));
    var shop = new Shop(CLUSTER.node(node).address(), options, 0);
    CLUSTER.vertx().deployVerticle(shop).await();
    return shop;
  }

  private String send(String method, Shop shop, String path) throws Exception {
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + shop.port() + path))
        .method(method, HttpRequest.BodyPublishers.noBody()).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }
}
