package io.vecraft.journal.s3;

import com.google.common.hash.Hashing;
import io.vecraft.journal.archive.store.ObjectStore;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.journal.archive.store.StoreException.Kind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Objects in a bucket. Credentials come from the environment, files or the workload identity, as
 * the AWS SDK finds them, and are read again before they expire.
 *
 * <p>Requests use what stores other than AWS understand as well: the bucket in the path, bodies in
 * one piece, and the MD5 of a body as its checksum.
 */
public final class S3Store implements ObjectStore {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final String SEPARATOR = "/";
  private static final int PAGE = 1_000;

  /** Of the signature, where the store has no regions. */
  private static final Region ANY_REGION = Region.US_EAST_1;

  private static final int FORBIDDEN = 403;
  private static final int UNAUTHORIZED = 401;
  private static final int MISSING = 404;
  private static final int CONDITION_FAILED = 412;
  private static final int CONFLICT = 409;
  private static final int NOT_IMPLEMENTED = 501;

  private final S3Location location;
  private final S3Client client;

  private S3Store(S3Location location, S3Client client) {
    this.location = location;
    this.client = client;
  }

  /**
   * Opens a place in a bucket; the first call shows whether it can be used.
   *
   * @param credentials directory of {@link CredentialFiles}; empty: as the AWS SDK finds them
   */
  public static S3Store open(S3Location location, Optional<Path> credentials) {
    S3ClientBuilder client =
        S3Client.builder()
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .connectionTimeout(CONNECT_TIMEOUT)
                    .socketTimeout(CALL_TIMEOUT))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .overrideConfiguration(o -> o.apiCallTimeout(CALL_TIMEOUT));
    location
        .endpoint()
        .ifPresent(endpoint ->
            client
                .endpointOverride(endpoint)
                .region(ANY_REGION)
                .serviceConfiguration(
                    S3Configuration.builder()
                        .pathStyleAccessEnabled(true)
                        .chunkedEncodingEnabled(false)
                        .build()));
    location.region().map(Region::of).ifPresent(client::region);
    credentials.map(CredentialFiles::new).ifPresent(client::credentialsProvider);
    try {
      return new S3Store(location, client.build());
    } catch (SdkException e) {
      throw new StoreException(Kind.REFUSED, location + " cannot be opened: " + e.getMessage(), e);
    }
  }

  @Override
  public void put(String name, byte[] content) {
    call(name, "cannot be written", () -> client.putObject(request(name, content), body(content)));
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) {
    return call(
        name,
        "cannot be written",
        () -> {
          try {
            client.putObject(
                request(name, content).toBuilder().ifNoneMatch("*").build(), body(content));
            return true;
          } catch (AwsServiceException e) {
            if (e.statusCode() == CONDITION_FAILED || e.statusCode() == CONFLICT) {
              return false;
            }
            if (e.statusCode() == NOT_IMPLEMENTED) {
              // The store has no conditions. Callers look for the object first.
              client.putObject(request(name, content), body(content));
              return true;
            }
            throw e;
          }
        });
  }

  @SuppressWarnings("deprecation") // S3 checks bodies by their MD5.
  private PutObjectRequest request(String name, byte[] content) {
    return PutObjectRequest.builder()
        .bucket(location.bucket())
        .key(location.key(name))
        .contentMD5(Base64.getEncoder().encodeToString(Hashing.md5().hashBytes(content).asBytes()))
        .build();
  }

  private static RequestBody body(byte[] content) {
    return RequestBody.fromBytes(content);
  }

  @Override
  public byte[] get(String name) {
    return call(
        name,
        "cannot be read",
        () ->
            client
                .getObjectAsBytes(r -> r.bucket(location.bucket()).key(location.key(name)))
                .asByteArray());
  }

  @Override
  public List<String> list(String folder, String after, int limit) {
    String prefix = location.key(folder) + SEPARATOR;
    ListObjectsV2Request request =
        within(prefix).startAfter(prefix + after).maxKeys(Math.min(limit, PAGE)).build();
    return call(
        folder,
        "cannot be listed",
        () ->
            client.listObjectsV2Paginator(request).contents().stream()
                .limit(limit)
                .map(object -> object.key().substring(prefix.length()))
                .toList());
  }

  @Override
  public List<String> folders(String folder) {
    String prefix = folder.isEmpty() ? location.key("") : location.key(folder) + SEPARATOR;
    return call(
        folder,
        "cannot be listed",
        () ->
            client.listObjectsV2Paginator(within(prefix).build()).commonPrefixes().stream()
                .map(inner -> inner.prefix())
                .map(inner -> inner.substring(prefix.length(), inner.length() - 1))
                .toList());
  }

  private ListObjectsV2Request.Builder within(String prefix) {
    return ListObjectsV2Request.builder()
        .bucket(location.bucket())
        .prefix(prefix)
        .delimiter(SEPARATOR);
  }

  @Override
  public void delete(String name) {
    call(
        name,
        "cannot be deleted",
        () -> client.deleteObject(r -> r.bucket(location.bucket()).key(location.key(name))));
  }

  private <T> T call(String name, String what, Supplier<T> action) {
    try {
      return action.get();
    } catch (AwsServiceException e) {
      throw new StoreException(
          kind(e), "%s/%s %s: %s%s".formatted(location, name, what, reason(e), advice(e)), e);
    } catch (SdkException e) {
      throw new StoreException(
          Kind.UNAVAILABLE,
          "%s/%s %s: %s; check the endpoint, the network and that credentials are set"
              .formatted(location, name, what, e.getMessage()),
          e);
    }
  }

  private static Kind kind(AwsServiceException e) {
    return switch (e.statusCode()) {
      case UNAUTHORIZED, FORBIDDEN -> Kind.REFUSED;
      case MISSING -> "NoSuchBucket".equals(code(e)) ? Kind.REFUSED : Kind.MISSING;
      default -> Kind.UNAVAILABLE;
    };
  }

  private static String advice(AwsServiceException e) {
    if (kind(e) != Kind.REFUSED) {
      return "";
    }
    return e.statusCode() == MISSING
        ? "; create the bucket, or correct its name"
        : "; check the credentials, and that they may list, get, put and delete objects there";
  }

  private static String code(AwsServiceException e) {
    return e.awsErrorDetails() == null ? "" : String.valueOf(e.awsErrorDetails().errorCode());
  }

  private static String reason(AwsServiceException e) {
    String message = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorMessage();
    return "%s (status %d %s)"
        .formatted(message == null ? "no explanation" : message, e.statusCode(), code(e));
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public String toString() {
    return location.toString();
  }
}
