package dev.torc.verticles.security;

import dev.torc.verticles.config.file.TextFile;
import io.vertx.core.net.impl.pkcs1.PrivateKeyParser;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Files in PEM, as openssl and certificate authorities write them. Text outside of the blocks is ignored. If a file
 * cannot be used, an {@link IllegalArgumentException} names it and the reason.
 *
 * <p>
 * The JDK and Vert.x decode the blocks. Bouncy Castle would delay the start of a node, because Java checks the
 * signatures of its jars.
 */
final class Pem {
  private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----",
      Pattern.DOTALL);
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final List<String> KEY_KINDS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");
  private static final int MAX_FILE_MIB = 1;

  private record Block(String kind, String body) {
    private byte[] content() {
      return Base64.getMimeDecoder().decode(body);
    }
  }

  private Pem() {}

  static String read(Path file) {
    return TextFile.readBytes(file, MAX_FILE_MIB);
  }

  /** All certificates of the file, in its order. */
  static List<X509Certificate> certificates(Path file) {
    var blocks = blocks(file);
    try {
      var factory = CertificateFactory.getInstance("X.509");
      var found = new ArrayList<X509Certificate>();
      for (var block : blocks) {
        if (block.kind.endsWith(CERTIFICATE)) {
          found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.content())));
        }
      }
      if (!found.isEmpty()) {
        return List.copyOf(found);
      }
    } catch (CertificateException | IllegalArgumentException damaged) {
      throw new IllegalArgumentException(file + " holds a damaged certificate: " + damaged.getMessage(), damaged);
    }
    throw new IllegalArgumentException(file + " holds no certificate in PEM (BEGIN CERTIFICATE)");
  }

  /** The first private key of the file. */
  static PrivateKey key(Path file) {
    for (var block : blocks(file)) {
      if (block.kind.endsWith("PRIVATE KEY")) {
        if (block.kind.startsWith("ENCRYPTED") || block.body.contains("ENCRYPTED")) {
          throw new IllegalArgumentException(file + " holds a key with a passphrase; allowed is one without, which"
              + " openssl pkey -in " + file + " prints");
        }
        return key(file, block);
      }
    }
    throw new IllegalArgumentException(file + " holds no private key in PEM (BEGIN PRIVATE KEY)");
  }

  private static PrivateKey key(Path file, Block block) {
    try {
      var spec = switch (block.kind) {
        case "RSA PRIVATE KEY" -> PrivateKeyParser.getRSAKeySpec(block.content());
        case "EC PRIVATE KEY" -> PrivateKeyParser.getECKeySpec(block.content());
        default -> new PKCS8EncodedKeySpec(block.content());
      };
      for (var kind : KEY_KINDS) {
        try {
          return KeyFactory.getInstance(kind).generatePrivate(spec);
        } catch (GeneralSecurityException other) {
          // The next kind may fit.
        }
      }
    } catch (RuntimeException damaged) {
      // The exception below names the file.
    }
    throw new IllegalArgumentException(
        file + " holds a damaged private key, or one that is neither RSA, EC nor Ed25519");
  }

  private static List<Block> blocks(Path file) {
    return BLOCK.matcher(read(file)).results().map(match -> new Block(match.group(1), match.group(2))).toList();
  }
}
