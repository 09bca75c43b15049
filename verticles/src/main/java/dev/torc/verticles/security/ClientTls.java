package dev.torc.verticles.security;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.vertx.core.Vertx;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** TLS for a program that asks a node. As in redis-cli, the node's certificate need not name the node's address. */
public final class ClientTls {
  private ClientTls() {}

  /**
   * @param authorities the file with the authorities that may have signed the node's certificate; if empty, the
   *   system's
   * @param certificate the file with the program's own certificate, if the node asks for one
   * @param key the file with its key
   * @param isInsecure whether the node's certificate is not checked at all
   * @throws IllegalArgumentException with a reason that names the file
   */
  public static ClientSSLOptions of(Optional<Path> authorities, Optional<Path> certificate, Optional<Path> key,
      boolean isInsecure) {
    var options = new ClientSSLOptions().setHostnameVerificationAlgorithm("");
    certificate.ifPresent(file -> options
        .setKeyCertOptions(KeyCertOptions.wrap(new Certificates(file, key.orElse(file), authorities).key())));
    var trust = authorities.map(file -> Certificates.trust(Pem.certificates(file)));
    if (isInsecure) {
      options.setTrustAll(true);
    } else if (trust.isPresent()) {
      options.setTrustOptions(TrustOptions.wrap(new CurrentTrust(() -> trust, false)));
    }
    return options;
  }

  /** The same for sockets that block. The certificate is always checked. */
  public static SSLSocketFactory sockets(Optional<Path> authorities, Optional<Path> certificate, Optional<Path> key) {
    var keys = certificate.map(file -> new KeyManager[] {new Certificates(file, key.orElse(file), authorities).key()});
    var trust = authorities.map(file -> new TrustManager[] {Certificates.trust(Pem.certificates(file))});
    return sockets(keys.orElse(null), trust.orElse(null));
  }

  /** Sockets that block, with the settings of {@link #of}. */
  public static SSLSocketFactory sockets(ClientSSLOptions options, Vertx vertx) {
    try {
      var keys = options.getKeyCertOptions();
      var trust = options.isTrustAll()
          ? InsecureTrustManagerFactory.INSTANCE
          : options.getTrustOptions() == null ? null : options.getTrustOptions().getTrustManagerFactory(vertx);
      return sockets(keys == null ? null : keys.getKeyManagerFactory(vertx).getKeyManagers(),
          trust == null ? null : trust.getTrustManagers());
    } catch (Exception unreadable) {
      throw new IllegalStateException("the files for TLS are read already", unreadable);
    }
  }

  /** Null stands for the default. */
  private static SSLSocketFactory sockets(KeyManager[] keys, TrustManager[] trust) {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(keys, trust, null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java has no TLS", missing);
    }
  }
}
