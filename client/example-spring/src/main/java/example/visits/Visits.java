package example.visits;

import dev.torc.client.Codec;
import dev.torc.client.Torc;
import dev.torc.client.TorcValues;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

/** Counts visits. WebFlux runs on the Netty of Spring Boot, beside that of the client. */
@SpringBootApplication
@RestController
public class Visits {
  record Count(long visits, Instant last) {}

  private final TorcValues<Count> counts;

  Visits(Torc torc, JsonMapper mapper) {
    Codec<Count> json = Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Count.class));
    counts = torc.keys(json).startingWith(new Count(0, Instant.EPOCH));
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Visits.class, arguments);
  }

  /** Spring closes it. */
  @Bean
  static Torc torc(@Value("${torc.address:redis://127.0.0.1:7001}") String address) {
    return Torc.connect(address);
  }

  @PostMapping("/visits")
  CompletionStage<Count> visit() {
    return counts.updateAtomically("visits", count -> new Count(count.visits() + 1, Instant.now()));
  }
}
