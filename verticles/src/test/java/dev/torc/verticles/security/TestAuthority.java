package dev.torc.verticles.security;

import dev.torc.verticles.security.Authority.Use;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** An authority with its files in a directory. */
public final class TestAuthority {
  private static final Duration DAY = Duration.ofDays(1);

  private final Path directory;
  private final Authority authority;

  public TestAuthority(Path directory, Instant now) throws GeneralSecurityException, IOException {
    this.directory = Files.createDirectories(directory);
    this.authority = Authority.create("tests", DAY, now, new SecureRandom());
    Files.writeString(directory.resolve("ca.pem"), authority.self().certificate());
  }

  public Path file() {
    return directory.resolve("ca.pem");
  }

  /** The files of a new certificate, which replace those of an earlier one with this name. */
  Certificates issue(String name, Use use) throws GeneralSecurityException, IOException {
    replace(name, use);
    return new Certificates(directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem"),
        Optional.of(file()));
  }

  public void replace(String name, Use use) throws GeneralSecurityException, IOException {
    replace(name, List.of("localhost", "127.0.0.1", "::1"), use);
  }

  public void replace(String name, List<String> hosts, Use use) throws GeneralSecurityException, IOException {
    var issued = authority.issue(name, hosts, use, DAY);
    Files.writeString(directory.resolve(name + ".pem"), issued.certificate());
    Files.writeString(directory.resolve(name + "-key.pem"), issued.key());
  }
}
