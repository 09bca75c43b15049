package example.visits;

import dev.torc.client.Codec;
import dev.torc.client.Torc;
import jakarta.annotation.PreDestroy;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.time.LocalDate;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Counts visits with blocking calls. Quarkus runs on Vert.x 4, beside the Vert.x 5 of the client. */
@Path("/visits")
public class Visits {
  private final Torc torc;

  Visits(@ConfigProperty(name = "torc.address", defaultValue = "redis://127.0.0.1:7001") String address) {
    torc = Torc.connect(address);
  }

  @POST
  public long visit() {
    torc.keys(Codec.json(LocalDate.class)).set("last-visit", LocalDate.now()).await();
    return torc.send("INCR", "visits").await().asLong();
  }

  @PreDestroy
  void close() {
    torc.close();
  }
}
