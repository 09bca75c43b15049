package dev.torc.cli.ring;

import dev.torc.client.TorcOptions;
import io.vertx.core.net.ClientSSLOptions;
import java.util.Optional;

/**
 * How the program connects to a node and logs in, as in redis-cli.
 *
 * @param user empty for the default user
 * @param password empty for none
 * @param tls empty for a connection without TLS
 */
public record Login(String user, String password, Optional<ClientSSLOptions> tls) {
  public static final Login NONE = new Login("", "");

  public Login(String user, String password) {
    this(user, password, Optional.empty());
  }

  public TorcOptions options() {
    var options = TorcOptions.defaults().withName("torc").withUser(user, password);
    return tls.map(options::withTls).orElse(options);
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "Login[user=" + user + "]";
  }
}
