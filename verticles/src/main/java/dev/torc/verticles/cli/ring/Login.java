package dev.torc.verticles.cli.ring;

import dev.torc.verticles.security.TlsFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * How the program connects to a node and logs in, as in redis-cli.
 *
 * @param user empty for the default user
 * @param password empty for none
 * @param tls empty for a connection without TLS
 */
public record Login(String user, String password, Optional<SSLSocketFactory> tls) {
  public static final Login NONE = new Login("", "");

  public Login(String user, String password) {
    this(user, password, Optional.empty());
  }

  /** Connects to the node. */
  Socket connect(InetSocketAddress node, int timeoutMillis) throws IOException {
    var plain = new Socket();
    try {
      plain.connect(node, timeoutMillis);
      plain.setSoTimeout(timeoutMillis);
      if (tls.isEmpty()) {
        return plain;
      }
      var secure = (SSLSocket) tls.get().createSocket(plain, node.getHostString(), node.getPort(), true);
      secure.startHandshake();
      return secure;
    } catch (IOException failed) {
      plain.close();
      throw TlsFailure.reason(failed).map(why -> new IOException(advised(why), failed)).orElse(failed);
    }
  }

  private static String advised(String why) {
    return "TLS has failed: " + why + (why.equals(TlsFailure.UNKNOWN_AUTHORITY)
        ? ". Name the file of the node's authority with --cacert, such as ca.pem of torc certificates"
        : "");
  }

  /** The command that logs in; empty if the program has no password. */
  List<String> words() {
    var words = new ArrayList<>(List.of("AUTH"));
    if (!user.isEmpty()) {
      words.add(user);
    }
    words.add(password);
    return user.isEmpty() && password.isEmpty() ? List.of() : words;
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "Login[user=" + user + "]";
  }
}
