package dev.torc.verticles.security;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What a node needs its own certificate for, and the check that the other side will accept it for that. */
public enum CertificateUse {
  /** The certificate of a program that asks a node. Only that node judges it. */
  UNCHECKED,
  /** For clients and HTTP. Their authorities are not known here, so only the dates and the purpose are checked. */
  SERVER,
  /** For peers too, which check it as this node checks theirs. */
  PEER;

  private static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";
  private static final String FOR_CLIENTS = "1.3.6.1.5.5.7.3.2";
  private static final String FOR_ALL = "2.5.29.37.0";

  /** @throws IllegalArgumentException with a reason that names the file */
  void check(Certificates.Loaded loaded, Path file, Optional<Path> authorities, Instant now) {
    if (this == UNCHECKED) {
      return;
    }
    var own = loaded.chain()[0];
    var name = "the certificate in " + file;
    if (now.isAfter(own.getNotAfter().toInstant())) {
      throw new IllegalArgumentException(name + " has expired: it was valid until " + own.getNotAfter().toInstant());
    }
    if (now.isBefore(own.getNotBefore().toInstant())) {
      throw new IllegalArgumentException(name + " is not valid before " + own.getNotBefore().toInstant()
          + ", and the clock of this machine says " + now);
    }
    if (!allows(own, FOR_SERVERS)) {
      throw new IllegalArgumentException(name + " is not for servers; its extendedKeyUsage needs serverAuth");
    }
    if (this == PEER) {
      checkAsPeer(loaded, name, authorities.orElseThrow());
    }
  }

  private static void checkAsPeer(Certificates.Loaded loaded, String name, Path authorities) {
    if (!allows(loaded.chain()[0], FOR_CLIENTS)) {
      throw new IllegalArgumentException(name + " is for servers only, but this node connects to its peers with it;"
          + " its extendedKeyUsage needs serverAuth and clientAuth");
    }
    try {
      new CurrentTrust(loaded::trust, true).checkClientTrusted(loaded.chain(), "UNKNOWN");
    } catch (CertificateException refused) {
      throw new IllegalArgumentException(name + " would be refused by other nodes with the authorities in "
          + authorities + ": " + TlsFailure.reason(refused).orElseThrow(), refused);
    }
  }

  /** A certificate that names no purposes is for all. */
  private static boolean allows(X509Certificate certificate, String purpose) {
    try {
      List<String> purposes = certificate.getExtendedKeyUsage();
      return purposes == null || purposes.contains(purpose) || purposes.contains(FOR_ALL);
    } catch (CertificateParsingException damaged) {
      return false;
    }
  }
}
