package dev.torc.verticles.security;

import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate of this node with its key, and the authorities whose certificates it accepts. All of them come from
 * files. If the files change, new connections use the new content, and open ones continue.
 */
public final class Certificates {
  private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);

  private final Path certificateFile;
  private final Path keyFile;
  private final Optional<Path> authoritiesFile;
  private final CertificateUse use;
  private final TlsEngine engine;
  private volatile Loaded current;
  private volatile String rejected = "";

  /** @param trust none if no authority is configured; then no certificate of another side is accepted */
  record Loaded(String files, X509Certificate[] chain, PrivateKey key, Optional<X509TrustManager> trust) {}

  /** @throws IllegalArgumentException with a reason that names the file */
  public Certificates(Path certificateFile, Path keyFile, Optional<Path> authoritiesFile) {
    this(certificateFile, keyFile, authoritiesFile, CertificateUse.UNCHECKED);
  }

  /** @throws IllegalArgumentException also if the certificate is not fit for its use */
  public Certificates(Path certificateFile, Path keyFile, Optional<Path> authoritiesFile, CertificateUse use) {
    this.use = use;
    this.certificateFile = certificateFile;
    this.keyFile = keyFile;
    this.authoritiesFile = authoritiesFile;
    this.current = load();
    this.engine = TlsEngine.of(current.key);
  }

  /**
   * Reads the files again. If they are no longer valid, the last certificate stays in use, and the log says so once for
   * each change. They are checked again each time, because a certificate may become valid later.
   */
  public void refresh() {
    var files = "";
    try {
      files = files();
      if (!files.equals(current.files)) {
        var loaded = load();
        if (!engine.supports(loaded.key)) {
          throw new IllegalArgumentException("a node that started with a key of the kind " + current.key.getAlgorithm()
              + " needs a restart for one of the kind " + loaded.key.getAlgorithm() + ", as in " + keyFile);
        }
        current = loaded;
        LOG.info("the certificate in {} is new; it is valid until {}", certificateFile, expiry());
      }
    } catch (IllegalArgumentException invalid) {
      if (!files.equals(rejected) || files.isEmpty()) {
        LOG.warn("the last certificate stays in use: {}", invalid.getMessage());
      }
      rejected = files;
    }
  }

  /** It stays the same while the files change. */
  public TlsEngine engine() {
    return engine;
  }

  /** The end of the certificate. An intermediate certificate in its file may end before it, and then counts. */
  public Instant expiry() {
    var chain = current.chain;
    return Stream.concat(Stream.of(chain[0]),
        Arrays.stream(chain).filter(it -> !it.getIssuerX500Principal().equals(it.getSubjectX500Principal())))
        .map(it -> it.getNotAfter().toInstant()).min(Instant::compareTo).orElseThrow();
  }

  public X509ExtendedKeyManager key() {
    return new CurrentKey(() -> current);
  }

  /** Accepts the certificates that the authorities have signed for clients. */
  public TrustManager clients() {
    return new CurrentTrust(() -> current.trust, false);
  }

  /** Whether {@link #clients} accepts this chain now. */
  public boolean acceptsClient(Certificate[] chain) {
    try {
      new CurrentTrust(() -> current.trust, false)
          .checkClientTrusted(Arrays.copyOf(chain, chain.length, X509Certificate[].class), "UNKNOWN");
      return true;
    } catch (GeneralSecurityException refused) {
      return false;
    }
  }

  /** Accepts the certificates that the authorities have signed for nodes. */
  public TrustManager peers() {
    return new CurrentTrust(() -> current.trust, true);
  }

  /** For a connection of a blocking socket to a peer. */
  public SSLContext toPeers() {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(new X509ExtendedKeyManager[] {key()}, new TrustManager[] {peers()}, new SecureRandom());
      return context;
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java has no TLS", missing);
    }
  }

  private Loaded load() {
    var chain = Pem.certificates(certificateFile).toArray(X509Certificate[]::new);
    var key = Pem.key(keyFile);
    if (!belongsTo(key, chain[0])) {
      throw new IllegalArgumentException("the key in " + keyFile + " does not belong to the first certificate in "
          + certificateFile);
    }
    var loaded = new Loaded(files(), chain, key, authoritiesFile.map(file -> trust(Pem.certificates(file))));
    use.check(loaded, certificateFile, authoritiesFile, Instant.ofEpochMilli(SystemClock.wallMillis()));
    return loaded;
  }

  private String files() {
    return String.join("\n", Stream.concat(Stream.of(certificateFile, keyFile), authoritiesFile.stream())
        .map(Pem::read).toList());
  }

  private static boolean belongsTo(PrivateKey key, X509Certificate certificate) {
    var algorithm = switch (key.getAlgorithm()) {
      case "EC" -> "SHA256withECDSA";
      case "RSA" -> "SHA256withRSA";
      default -> key.getAlgorithm();
    };
    try {
      var proof = new byte[32];
      var signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(proof);
      var signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update(proof);
      return signature.verify(signed);
    } catch (GeneralSecurityException otherKind) {
      return false;
    }
  }

  static X509TrustManager trust(List<X509Certificate> authorities) {
    try {
      var store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (int i = 0; i < authorities.size(); i++) {
        store.setCertificateEntry(Integer.toString(i), authorities.get(i));
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return Arrays.stream(factory.getTrustManagers()).filter(X509TrustManager.class::isInstance)
          .map(X509TrustManager.class::cast).findFirst().orElseThrow();
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("this Java cannot check certificates", impossible);
    }
  }
}
