package example.visits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.torc.junit.TorcCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webtestclient.autoconfigure.AutoConfigureWebTestClient;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.reactive.server.WebTestClient;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT, properties = "server.address=127.0.0.1")
@AutoConfigureWebTestClient
class VisitsTest {
  @RegisterExtension
  static final TorcCluster CLUSTER = TorcCluster.of(3);

  @Autowired
  WebTestClient web;

  @DynamicPropertySource
  static void address(DynamicPropertyRegistry properties) {
    properties.add("torc.address", CLUSTER::address);
  }

  @Test
  void countingGoesOnWithoutANode() {
    assertEquals(1, visit());
    CLUSTER.node(1).kill();
    assertEquals(2, visit());
  }

  private long visit() {
    return web.post().uri("/visits").exchange().expectBody(Visits.Count.class).returnResult()
        .getResponseBody().visits();
  }
}
