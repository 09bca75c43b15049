package dev.torc.verticles.config;

import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;
import dev.torc.verticles.security.CertificateUse;
import dev.torc.verticles.security.Certificates;
import dev.torc.verticles.security.PeerTls;
import dev.torc.verticles.security.Secrets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Encryption: for clients, for HTTP and between nodes.
 *
 * @param port the port for clients with TLS; 0 if there is none. If it is the client port, all clients need TLS
 * @param clusterPort the port at which the slot map announces this node to clients with TLS
 * @param certificates from files that may change while the node runs; empty if no part of the node uses TLS
 * @param clientCertificates whether clients show a certificate
 * @param user the part of a certificate's common name that names its user; empty if certificates name none
 * @param hasHttps whether the port for HTTP uses TLS
 * @param peers for the connections between nodes
 * @param secrets the cluster key; empty if the cluster makes its own
 */
public record TlsSettings(int port, ClusterPort clusterPort, Optional<Certificates> certificates,
    Demand clientCertificates, Optional<Pattern> user, boolean hasHttps, PeerTls peers,
    Optional<Secrets> secrets) {
  private static final String PORT = "torc.tls.port";
  private static final String CLUSTER_PORT = "torc.tls.cluster-port";
  private static final String CERTIFICATE = "torc.tls.cert-file";
  private static final String KEY = "torc.tls.key-file";
  private static final String AUTHORITIES = "torc.tls.ca-cert-file";
  private static final String CLIENTS = "torc.tls.auth-clients";
  private static final String USER = "torc.tls.auth-clients-user";
  private static final String PEERS = "torc.tls.peers";
  private static final String SECRET = "torc.cluster.secret";
  private static final String SECRET_FILE = "torc.cluster.secret-file";
  private static final int ABOVE_CLIENT_PORT = 4_000;
  private static final List<String> OFF = List.of("off", "no", "false", "0");

  /** Whether a client shows a certificate. */
  public enum Demand {
    NO,
    OPTIONAL,
    REQUIRED
  }

  /** Whether clients without TLS are refused. */
  public boolean isOnlyFor(int clientPort) {
    return port == clientPort;
  }

  /** Reads the files again. Blocks. */
  public void refresh() {
    certificates.ifPresent(Certificates::refresh);
    secrets.ifPresent(Secrets::refresh);
  }

  /** @param ports the ports of the node for clients, peers and HTTP */
  static TlsSettings from(Settings settings, List<Integer> ports, ClusterPort plainClusterPort) {
    int port = port(settings, ports);
    var clients = demand(settings);
    var peers = settings.choice(PEERS, PeerTls.Mode.class);
    boolean hasHttps = settings.flag("torc.tls.http");
    var secrets = secrets(settings, peers);
    var certificates = certificates(settings,
        port != 0 || hasHttps || peers != PeerTls.Mode.NO,
        port != 0 && clients != Demand.NO || peers != PeerTls.Mode.NO,
        peers == PeerTls.Mode.NO ? CertificateUse.SERVER : CertificateUse.PEER);
    return new TlsSettings(port, clusterPort(settings, port, ports, plainClusterPort), certificates, clients,
        user(settings, clients), hasHttps, certificates.map(it -> PeerTls.of(peers, it)).orElse(PeerTls.NONE),
        secrets);
  }

  private static ClusterPort clusterPort(Settings settings, int port, List<Integer> ports, ClusterPort plain) {
    if (port == 0) {
      return ClusterPort.OFF;
    }
    if (port == ports.getFirst()) {
      return plain;
    }
    var taken = new ArrayList<>(List.of(port));
    taken.addAll(ports);
    taken.add(plain.number());
    return ClusterPort.from(settings, CLUSTER_PORT, taken);
  }

  private static int port(Settings settings, List<Integer> ports) {
    var text = settings.text(PORT).strip().toLowerCase(Locale.ROOT);
    if (OFF.contains(text)) {
      return 0;
    }
    int port = text.equals("auto")
        ? ports.getFirst() + ABOVE_CLIENT_PORT
        : text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
    if (port < 1 || port > 65_535 || ports.lastIndexOf(port) > 0) {
      throw new ConfigException(PORT, text,
          "off, auto (torc.client.port + " + ABOVE_CLIENT_PORT
              + "), torc.client.port itself, or another port from 1 to 65535");
    }
    return port;
  }

  private static Demand demand(Settings settings) {
    return switch (settings.text(CLIENTS).toLowerCase(Locale.ROOT)) {
      case "no" -> Demand.NO;
      case "optional" -> Demand.OPTIONAL;
      case "required" -> Demand.REQUIRED;
      default -> throw new ConfigException(CLIENTS, settings.text(CLIENTS), "no, optional or required");
    };
  }

  private static Optional<Certificates> certificates(Settings settings, boolean isUsed, boolean needsAuthorities,
      CertificateUse use) {
    var certificate = file(settings, CERTIFICATE);
    var key = file(settings, KEY).or(() -> certificate);
    var authorities = file(settings, AUTHORITIES);
    if (!isUsed) {
      return Optional.empty();
    }
    if (certificate.isEmpty()) {
      throw ConfigException.line(CERTIFICATE + ": it is empty, but torc.tls is used; allowed: a file with a certificate"
          + " in PEM. The command torc certificates makes one");
    }
    if (needsAuthorities && authorities.isEmpty()) {
      throw ConfigException.line(AUTHORITIES + ": it is empty; allowed: a file with the authorities that sign the"
          + " certificates of nodes and clients, in PEM");
    }
    try {
      return Optional.of(new Certificates(certificate.get(), key.get(), authorities, use));
    } catch (IllegalArgumentException invalid) {
      throw ConfigException.line("torc.tls: " + invalid.getMessage());
    }
  }

  private static Optional<Pattern> user(Settings settings, Demand clients) {
    var text = settings.text(USER);
    if (OFF.contains(text.toLowerCase(Locale.ROOT))) {
      return Optional.empty();
    }
    try {
      var pattern = Pattern.compile(text.equalsIgnoreCase("cn") ? "(.+)" : text);
      if (pattern.matcher("").groupCount() == 1 && clients != Demand.NO) {
        return Optional.of(pattern);
      }
    } catch (PatternSyntaxException malformed) {
      // The exception below says what is allowed.
    }
    throw new ConfigException(USER, Allowed.quoted(text),
        "off, cn, or a regular expression with one group; the last two with torc.tls.auth-clients only");
  }

  private static Optional<Secrets> secrets(Settings settings, PeerTls.Mode peers) {
    var written = settings.lines(SECRET).stream().map(String::strip).filter(line -> !line.isEmpty()).toList();
    var file = file(settings, SECRET_FILE);
    if (!written.isEmpty() && file.isPresent()) {
      throw ConfigException.line(SECRET + ": it is set, and so is " + SECRET_FILE + "; allowed: one of them");
    }
    boolean hasSecret = !written.isEmpty() || file.isPresent();
    if (!hasSecret && peers != PeerTls.Mode.NO) {
      throw ConfigException.line(PEERS + ": it needs a secret for gossip, too; set " + SECRET + " or " + SECRET_FILE);
    }
    try {
      return hasSecret ? Optional.of(new Secrets(written, file)) : Optional.empty();
    } catch (IllegalArgumentException invalid) {
      throw ConfigException.line(SECRET + ": " + invalid.getMessage());
    }
  }

  private static Optional<Path> file(Settings settings, String key) {
    try {
      return Optional.of(settings.text(key)).filter(text -> !text.isEmpty()).map(Path::of);
    } catch (InvalidPathException malformed) {
      throw new ConfigException(key, Allowed.quoted(settings.text(key)), "the path of a file, or empty");
    }
  }
}
