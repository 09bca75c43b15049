package example.shop;

import dev.torc.client.Codec;
import dev.torc.client.Consistency;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcException;
import dev.torc.client.TorcKeys;
import dev.torc.client.TorcOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.regex.Pattern;

/** Carts and orders over HTTP. */
public final class Shop extends VerticleBase {
  private static final Pattern PATH = Pattern.compile("/(carts|orders)/(\\w{1,40})(?:/(\\w{1,40}))?");

  private final String address;
  private final TorcOptions options;
  private final int port;
  private TorcClient torc;
  private TorcKeys<Cart> carts;
  private HttpServer server;

  /** @param port 0 for a free one */
  public Shop(String address, TorcOptions options, int port) {
    this.address = address;
    this.options = options;
    this.port = port;
  }

  public static void main(String[] arguments) {
    var address = arguments.length > 0 ? arguments[0] : "redis://127.0.0.1:7001";
    Vertx.vertx().deployVerticle(new Shop(address, TorcOptions.defaults(), 8080)).await();
    System.out.println("The shop is at http://localhost:8080/carts/7");
  }

  @Override
  public Future<?> start() {
    torc = TorcClient.create(vertx, address, options);
    // One replica is enough, so a customer can shop on each side of a partition.
    carts = torc.keys(Codec.json(Cart.class)).resolvingWith(Cart::merge).startingWith(Cart.EMPTY).at(Consistency.ONE);
    server = vertx.createHttpServer().requestHandler(this::serve);
    return server.listen(port, "127.0.0.1");
  }

  public int port() {
    return server.actualPort();
  }

  private void serve(HttpServerRequest request) {
    var path = PATH.matcher(request.path());
    if (!path.matches()) {
      request.response().setStatusCode(404).end();
      return;
    }
    var key = "cart:" + path.group(2);
    var item = path.group(3);
    boolean isPost = request.method().equals(HttpMethod.POST);
    Future<?> answer;
    if (isPost && path.group(1).equals("orders")) {
      answer = order(key);
    } else if (isPost && item != null) {
      answer = carts.update(key, cart -> cart.with(item)).map(Shop::shown);
    } else if (request.method().equals(HttpMethod.DELETE) && item != null) {
      answer = carts.update(key, cart -> cart.without(item)).map(Shop::shown);
    } else {
      answer = carts.value(key).map(cart -> shown(cart.orElse(Cart.EMPTY)));
    }
    answer.onComplete(
        body -> request.response().putHeader("Content-Type", "application/json").end(Json.encode(body)),
        failure -> request.response().setStatusCode(status(failure)).end(failure.getMessage()));
  }

  private static JsonObject shown(Cart cart) {
    return JsonObject.of("items", cart.items());
  }

  /** The order removes only the items that it has seen. One that was added meanwhile stays in the cart. */
  private Future<JsonObject> order(String key) {
    var agreed = carts.at(Consistency.QUORUM);
    return agreed.get(key).compose(found -> torc.send("INCR", "orders").compose(number -> {
      var cart = found.value().orElse(Cart.EMPTY);
      return agreed.set("order:" + number.asLong(), cart)
          .compose(stored -> agreed.put(key, cart.emptied(), found.context()))
          .map(JsonObject.of("order", number.asLong(), "items", cart.items()));
    }));
  }

  private static int status(Throwable failure) {
    return switch (failure) {
      case TorcException.Unavailable it -> 503;
      case TorcException.Overloaded it -> 429;
      case TorcException.Uncertain it -> 504;
      default -> 500;
    };
  }
}
