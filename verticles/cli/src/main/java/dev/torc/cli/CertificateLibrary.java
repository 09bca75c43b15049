package dev.torc.cli;

import dev.torc.verticles.start.StartException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Bouncy Castle, which is in {@code lib/certificates} and not on the class path of torc.jar. If Netty found it there,
 * each node with TLS would check the signatures of its jars, and load hundreds of its classes.
 */
final class CertificateLibrary {
  private CertificateLibrary() {}

  static boolean isOnClassPath() {
    return CertificateLibrary.class.getResource("/org/bouncycastle/cert/X509v3CertificateBuilder.class") != null;
  }

  /** Runs torc in another process, which has the library. Returns its exit code. */
  static int run(List<String> arguments) throws IOException, InterruptedException {
    var jar = System.getProperty("java.class.path");
    // The other process has a longer class path, so it starts no third one.
    if (jar.contains(File.pathSeparator)) {
      throw new StartException("the jars in lib/certificates are missing; install or build Torc again");
    }
    var library = Path.of(jar).toRealPath().resolveSibling("lib/certificates");
    var line = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", jar + File.pathSeparator + library + "/*", Main.class.getName()));
    line.addAll(arguments);
    return new ProcessBuilder(line).inheritIO().start().waitFor();
  }
}
