package dev.torc.cli;

import dev.torc.cli.local.Subcommand;
import dev.torc.verticles.security.Authority;
import dev.torc.verticles.security.Authority.Issued;
import dev.torc.verticles.security.Authority.Use;
import dev.torc.verticles.start.StartException;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Makes the certificates of a cluster. The authority stays in the directory, so that the same command makes
 * certificates for further nodes.
 */
@Command(name = "certificates", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Makes an authority, and a certificate for each node and client that it signs.", footer = {
        "",
        "If DIR has an authority already, it signs the new certificates. Keep ca-key.pem: it makes nodes."})
final class CertificatesCommand extends Subcommand {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:@-]{1,64}");
  private static final Duration AUTHORITY = Duration.ofDays(3650);
  private static final int SECRET_BYTES = 32;
  private static final int MOST_DAYS = 3650;

  private final SecureRandom random = new SecureRandom();
  private final Instant now = Instant.ofEpochMilli(SystemClock.wallMillis());

  @Option(names = "--out", paramLabel = "DIR", required = true, description = "The directory for all files.")
  private Path directory;

  @Option(names = "--client", paramLabel = "NAME", description = "Make a certificate for a client with this name, too.")
  private List<String> clients = List.of();

  @Option(names = "--days", paramLabel = "DAYS", defaultValue = "825",
      description = "How long the new certificates are valid (default ${DEFAULT-VALUE}).")
  private int days;

  @Parameters(paramLabel = "HOST", arity = "0..*",
      description = "The names and addresses of a node, with commas. The first one names its files.")
  private List<String> hosts = List.of();

  @Override
  public Integer call() throws GeneralSecurityException, IOException, InterruptedException {
    check();
    if (!CertificateLibrary.isOnClassPath()) {
      return CertificateLibrary.run(spec.root().commandLine().getParseResult().originalArgs());
    }
    try {
      Files.createDirectories(directory);
      var authority = authority();
      var validity = Duration.ofDays(days);
      for (var host : hosts) {
        var names = List.of(host.split(","));
        write(names.getFirst(), authority.issue(names.getFirst(), names, Use.NODE, validity));
      }
      for (var client : clients) {
        write(client, authority.issue(client, List.of(), Use.CLIENT, validity));
      }
    } catch (FileAlreadyExistsException taken) {
      throw new StartException(taken.getFile() + " exists already; remove it for a new one", taken);
    } catch (IOException unwritable) {
      throw new StartException("cannot write to " + directory + ": " + unwritable, unwritable);
    } catch (IllegalArgumentException invalid) {
      throw new StartException(invalid.getMessage(), invalid);
    }
    if (!hosts.isEmpty()) {
      explain(hosts.getFirst().split(",")[0]);
    }
    return 0;
  }

  private void check() {
    var names = new ArrayList<>(clients);
    hosts.forEach(host -> names.addAll(List.of(host.split(",", -1))));
    if (names.isEmpty()) {
      throw new StartException("HOST is missing; allowed: the names of the nodes, or --client NAME");
    }
    names.stream().filter(name -> !NAME.matcher(name).matches()).findFirst().ifPresent(wrong -> {
      throw new StartException("\"" + wrong + "\" is not allowed; allowed: host names and IP addresses of up to 64"
          + " characters, with commas for several ones of a node");
    });
    if (days < 1 || days > MOST_DAYS) {
      throw new StartException("--days = " + days + " is not allowed; allowed: 1 to " + MOST_DAYS);
    }
  }

  private Authority authority() throws IOException, GeneralSecurityException {
    var certificate = directory.resolve("ca.pem");
    var key = directory.resolve("ca-key.pem");
    if (Files.exists(certificate)) {
      return Authority.read(certificate, key, now, random);
    }
    var authority = Authority.create("Torc authority " + now.getEpochSecond(), AUTHORITY, now, random);
    write("ca", authority.self());
    var secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    write("secret", Base64.getEncoder().encodeToString(secret) + "\n", true);
    return authority;
  }

  private void write(String name, Issued issued) throws IOException {
    write(name + "-key.pem", issued.key(), true);
    write(name + ".pem", issued.certificate(), false);
  }

  private void write(String name, String text, boolean isSecret) throws IOException {
    var file = directory.resolve(name.replace(':', '_'));
    var access = directory.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(isSecret ? "rw-------" : "rw-r--r--"))}
        : new FileAttribute<?>[0];
    try (var out = Files.newByteChannel(file,
        Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW), access)) {
      out.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }
    out().println(file);
  }

  private void explain(String first) {
    var name = first.replace(':', '_');
    out().println("""

        Copy ca.pem, secret and the two files of a node to that node, and add to its torc.conf:

        torc {
          tls { port = 6380, peers = required, ca-cert-file = "/etc/torc/ca.pem"
                cert-file = "/etc/torc/%s.pem", key-file = "/etc/torc/%s-key.pem" }
          cluster.secret-file = "/etc/torc/secret"
        }""".formatted(name, name));
  }
}
