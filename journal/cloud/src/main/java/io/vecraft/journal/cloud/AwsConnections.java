package io.vecraft.journal.cloud;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Opens the connections of the AWS SDK. By itself it would trust no private authority, take {@code
 * HTTP_PROXY} for every scheme, and know no ranges in {@code NO_PROXY}.
 */
record AwsConnections(HttpConnections connections) implements UrlConnectionFactory {
  static final String AUTHORITIES = "AWS_CA_BUNDLE";

  /**
   * A client for a store. The clients that the SDK creates for a workload identity or single
   * sign-on get the same kind of connections from then on.
   *
   * @param credentials directory that may contain the authority of the store
   */
  static SdkHttpClient client(Optional<Path> credentials) {
    System.getProperties()
        .putIfAbsent("software.amazon.awssdk.http.service.impl", Service.class.getName());
    return UrlConnectionHttpClient.create(
        new AwsConnections(new HttpConnections(credentials, AUTHORITIES)));
  }

  @Override
  public HttpURLConnection createConnection(URI url) {
    try {
      return connections.open(url);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The SDK creates it by its name. */
  public static final class Service implements SdkHttpService {
    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
      return new Builder();
    }
  }

  private static final class Builder implements SdkHttpClient.Builder<Builder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      return client(Optional.empty());
    }
  }
}
