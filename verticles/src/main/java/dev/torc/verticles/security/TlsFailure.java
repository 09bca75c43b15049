package dev.torc.verticles.security;

import java.security.InvalidAlgorithmParameterException;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Says in plain words why TLS has failed. Java and BoringSSL put the reason at the end of a chain of exceptions. */
public final class TlsFailure {
  /** The reason if the certificate of the other side has no trusted signature. */
  public static final String UNKNOWN_AUTHORITY = "no known authority has signed the certificate";
  private static final int DEEPEST_CAUSE = 10;

  private TlsFailure() {}

  /** Empty if the failure is not one of TLS. */
  public static Optional<String> reason(Throwable failure) {
    var causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(DEEPEST_CAUSE).toList();
    if (causes.stream().noneMatch(it -> it instanceof SSLException || it instanceof CertificateException)) {
      return Optional.empty();
    }
    var last = causes.reversed().stream().filter(it -> it.getMessage() != null).findFirst().orElse(failure);
    var text = String.valueOf(last.getMessage());
    return Optional.of(switch (last) {
      case CertificateExpiredException expired -> "the certificate has expired (" + text + ")";
      case CertificateNotYetValidException early -> "the certificate is not valid yet (" + text + ")";
      case CertPathBuilderException noPath -> UNKNOWN_AUTHORITY;
      case SignatureException other -> UNKNOWN_AUTHORITY;
      case InvalidAlgorithmParameterException noAuthorities -> UNKNOWN_AUTHORITY;
      case CertPathValidatorException it when it.getReason() == PKIXReason.NO_TRUST_ANCHOR -> UNKNOWN_AUTHORITY;
      default -> plain(text);
    });
  }

  private static String plain(String text) {
    // Netty appends the bytes that are no TLS, and they may contain a password.
    if (text.startsWith("not an SSL/TLS record") || text.contains("nrecognized SSL message")) {
      return "the other side does not speak TLS";
    }
    return text.contains("_ALERT_") || text.contains("fatal alert")
        ? "the other side has refused the connection (" + text + ")"
        : text;
  }
}
