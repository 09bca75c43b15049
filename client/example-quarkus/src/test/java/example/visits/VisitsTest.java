package example.visits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.torc.junit.TorcCluster;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.quarkus.test.common.WithTestResource;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
@WithTestResource(VisitsTest.Nodes.class)
class VisitsTest {
  private static final TorcCluster CLUSTER = TorcCluster.of(3);

  @TestHTTPResource("/visits")
  URI visits;

  /** Quarkus needs the address before JUnit calls its extensions. */
  public static class Nodes implements QuarkusTestResourceLifecycleManager {
    @Override
    public Map<String, String> start() {
      return Map.of("torc.address", CLUSTER.start().address(), "quarkus.http.test-port", "0");
    }

    @Override
    public void stop() {
      CLUSTER.close();
    }
  }

  @Test
  void countingGoesOnWithoutANode() throws Exception {
    var visit = HttpRequest.newBuilder(visits).POST(HttpRequest.BodyPublishers.noBody()).build();
    try (var http = HttpClient.newHttpClient()) {
      assertEquals("1", http.send(visit, HttpResponse.BodyHandlers.ofString()).body());
      CLUSTER.node(1).kill();
      assertEquals("2", http.send(visit, HttpResponse.BodyHandlers.ofString()).body());
    }
  }
}
