package dev.torc.verticles.backup.archive;

import dev.torc.verticles.config.BackupSettings;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** A prefix in a bucket of S3, or of a server with its protocol. */
final class S3Target implements BackupTarget {
  private static final Duration CONNECT = Duration.ofSeconds(5);
  private static final Duration SILENCE = Duration.ofSeconds(20);
  /** It also ends a write that the server does not read. */
  private static final Duration CALL = Duration.ofMinutes(2);
  /** The optional archive tiers of Intelligent-Tiering take no younger object. A listing does not show the tier. */
  private static final Duration MIN_TIERING_AGE = Duration.ofDays(90);
  private static final String DEFAULT_REGION = "us-east-1";

  private final String described;
  private final String bucket;
  private final String prefix;
  private final S3Client client;

  /**
   * Many servers know neither the newer checksums nor a bucket in the host name. After {@code Expect: 100-continue},
   * Java's HTTP client drops the body of a refusal, which has its reason.
   */
  S3Target(String address, BackupSettings.S3 settings) {
    var parts = (address.substring("s3://".length()) + "/").split("/", 2);
    var region = settings.region().isEmpty()
        ? SdkSystemSetting.AWS_REGION.getStringValue().filter(it -> !it.isBlank()).orElse(DEFAULT_REGION)
        : settings.region();
    this.described = address + " at " + (settings.endpoint().isEmpty() ? region : settings.endpoint());
    this.bucket = parts[0];
    this.prefix = parts[1];
    var builder = S3Client.builder().region(Region.of(region)).defaultsMode(DefaultsMode.STANDARD)
        .httpClientBuilder(UrlConnectionHttpClient.builder().connectionTimeout(CONNECT).socketTimeout(SILENCE))
        .overrideConfiguration(it -> it.apiCallTimeout(CALL))
        .serviceConfiguration(it -> it.chunkedEncodingEnabled(false).expectContinueEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    if (!settings.endpoint().isEmpty()) {
      builder.endpointOverride(URI.create(settings.endpoint())).forcePathStyle(true);
    }
    if (!settings.accessKey().isEmpty()) {
      builder.credentialsProvider(
          StaticCredentialsProvider.create(AwsBasicCredentials.create(settings.accessKey(), settings.secret())));
    }
    this.client = builder.build();
  }

  private <T> T perform(Supplier<T> call) {
    try {
      return call.get();
    } catch (SdkException | UncheckedIOException failed) {
      throw new BackupException(described + " cannot be used: " + failed.getMessage(), failed,
          isTransient(failed) ? BackupException.Kind.OUTAGE : BackupException.Kind.OTHER);
    }
  }

  private static boolean isTransient(Throwable failure) {
    return switch (failure) {
      case null -> false;
      case SdkServiceException it -> it.statusCode() >= 500 || it.statusCode() == 408 || it.isThrottlingException();
      case SSLException it -> !(it.getCause() instanceof CertificateException);
      case ApiCallTimeoutException late -> true;
      case IOException unreached -> true;
      default -> isTransient(failure.getCause());
    };
  }

  @Override
  public void list(String folder, Consumer<Listed> visitor) {
    var pages = client.listObjectsV2Paginator(it -> it.bucket(bucket).prefix(prefix + folder)).iterator();
    while (pages.hasNext()) {
      perform(pages::next).contents().stream().filter(it -> !it.key().endsWith("/")).map(this::listed).forEach(visitor);
    }
  }

  private Listed listed(S3Object object) {
    long modifiedMillis = object.lastModified().toEpochMilli();
    return new Listed(object.key().substring(prefix.length()), object.size(), modifiedMillis,
        switch (object.storageClass()) {
          case GLACIER, DEEP_ARCHIVE -> 0;
          case INTELLIGENT_TIERING -> modifiedMillis + MIN_TIERING_AGE.toMillis();
          case null, default -> Long.MAX_VALUE;
        });
  }

  @Override
  public List<String> folders(String folder) {
    return perform(() -> client.listObjectsV2Paginator(it -> it.bucket(bucket).prefix(prefix + folder).delimiter("/"))
        .commonPrefixes().stream()
        .map(it -> it.prefix().substring((prefix + folder).length()).replace("/", "")).toList());
  }

  @Override
  public Optional<byte[]> read(String name) {
    return perform(() -> {
      try {
        var object = client.getObjectAsBytes(it -> it.bucket(bucket).key(prefix + name));
        var content = object.asByteArrayUnsafe();
        // The HTTP client of some Java releases does not report a body that ends early.
        if (content.length < Objects.requireNonNullElse(object.response().contentLength(), 0L)) {
          throw new UncheckedIOException(new EOFException(name + " has ended after " + content.length + " bytes"));
        }
        return Optional.of(content);
      } catch (NoSuchKeyException absent) {
        return Optional.empty();
      } catch (InvalidObjectStateException archived) {
        throw new BackupException(described + " has archived " + name + ". Restore the archived objects in S3, and"
            + " delete none of them", archived);
      }
    });
  }

  @Override
  public void write(String name, byte[] content) {
    perform(() -> client.putObject(it -> it.bucket(bucket).key(prefix + name).contentMD5(Md5Utils.md5AsBase64(content)),
        RequestBody.fromContentProvider(() -> new ByteArrayInputStream(content), content.length,
            "application/octet-stream")));
  }

  @Override
  public void delete(String name) {
    perform(() -> client.deleteObject(it -> it.bucket(bucket).key(prefix + name)));
  }

  @Override
  public void close() {
    client.close();
  }
}
