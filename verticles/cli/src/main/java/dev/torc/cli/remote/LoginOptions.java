package dev.torc.cli.remote;

import dev.torc.cli.ring.Login;
import dev.torc.verticles.security.ClientTls;
import dev.torc.verticles.start.StartException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of redis-cli for a node that asks for a password, or for TLS. */
public final class LoginOptions {
  /** The environment variable that redis-cli reads, too. */
  public static final String VARIABLE = "REDISCLI_AUTH";

  @Option(names = "--user", paramLabel = "NAME", defaultValue = "", description = "The user, if it is not default.")
  private String user;

  @Option(names = {"-a", "--pass"}, paramLabel = "PASSWORD", defaultValue = "${env:" + VARIABLE + ":-}",
      description = "Its password. Others can see it here, and cannot in the environment variable " + VARIABLE + ".")
  private String password;

  @Option(names = "--tls", description = "Connect with TLS, to the node's port for it.")
  private boolean isSecure;

  @Option(names = "--cacert", paramLabel = "FILE",
      description = "The authorities that may have signed the node's certificate, in PEM (default: the system's).")
  private Path authorities;

  @Option(names = "--cert", paramLabel = "FILE", description = "The certificate to show to the node, in PEM.")
  private Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Its private key, in PEM.")
  private Path key;

  @Option(names = "--insecure", description = "Do not check the node's certificate.")
  private boolean isInsecure;

  Login login() {
    try {
      return new Login(user, password, isSecure
          ? Optional.of(ClientTls.of(Optional.ofNullable(authorities), Optional.ofNullable(certificate),
              Optional.ofNullable(key), isInsecure))
          : Optional.empty());
    } catch (IllegalArgumentException invalid) {
      throw new StartException(invalid.getMessage(), invalid);
    }
  }
}
