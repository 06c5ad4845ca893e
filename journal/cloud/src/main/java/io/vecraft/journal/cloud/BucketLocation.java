package io.vecraft.journal.cloud;

import com.google.common.base.Splitter;
import io.vecraft.journal.archive.store.ObjectStore;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A place in a bucket, which Azure calls a container.
 *
 * @param account of Azure; empty for the other clouds
 * @param prefix of all names, without slashes at its ends; may be empty
 * @param region of S3; empty: that of the environment
 * @param endpoint of a store that is not the vendor's usual one
 */
public record BucketLocation(
    Scheme scheme,
    String account,
    String bucket,
    String prefix,
    Optional<String> region,
    Optional<URI> endpoint) {

  /** The protocol of a store. */
  public enum Scheme {
    S3(
        "s3://BUCKET/PREFIX?region=REGION",
        "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
        "region and endpoint"),
    GS("gs://BUCKET/PREFIX", "set GOOGLE_APPLICATION_CREDENTIALS", "endpoint"),
    AZ("az://ACCOUNT/CONTAINER/PREFIX", "set AZURE_STORAGE_KEY", "endpoint");

    private final String form;
    private final String credentials;
    private final String parameters;

    Scheme(String form, String credentials, String parameters) {
      this.form = form;
      this.credentials = credentials;
      this.parameters = parameters;
    }

    private String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether a place is meant as the URL of a bucket. */
  public static boolean isOne(String place) {
    return scheme(place).isPresent();
  }

  private static Optional<Scheme> scheme(String url) {
    return Arrays.stream(Scheme.values()).filter(s -> url.startsWith(s.text() + ":")).findFirst();
  }

  /**
   * Reads a URL.
   *
   * @throws IllegalArgumentException that says what is wrong with it
   */
  public static BucketLocation parse(String url) {
    URI uri = URI.create(url);
    Scheme scheme = scheme(url).orElseThrow(() -> malformed(url, Scheme.S3));
    if (uri.getRawAuthority() == null) {
      throw malformed(url, scheme);
    }
    if (uri.getRawAuthority().contains("@")) {
      throw new IllegalArgumentException(
          "credentials do not belong in the URL of an archive; " + scheme.credentials);
    }
    Map<String, String> parameters = parameters(uri, scheme);
    Optional<String> region = Optional.ofNullable(parameters.get("region"));
    Optional<URI> endpoint = Optional.ofNullable(parameters.get("endpoint")).map(URI::create);
    String path = uri.getPath().replaceAll("^/+|/+$", "");
    if (scheme != Scheme.AZ) {
      return new BucketLocation(scheme, "", uri.getRawAuthority(), path, region, endpoint);
    }
    // The name of the account becomes part of a host name.
    if (path.isEmpty() || !uri.getRawAuthority().matches("[a-z0-9]+")) {
      throw malformed(url, scheme);
    }
    List<String> parts = Splitter.on('/').limit(2).splitToList(path);
    String prefix = parts.size() > 1 ? parts.getLast() : "";
    return new BucketLocation(
        scheme, uri.getRawAuthority(), parts.getFirst(), prefix, region, endpoint);
  }

  private static IllegalArgumentException malformed(String url, Scheme scheme) {
    return new IllegalArgumentException("\"%s\" is not of the form %s".formatted(url, scheme.form));
  }

  private static Map<String, String> parameters(URI uri, Scheme scheme) {
    var parameters = new HashMap<String, String>();
    String query = Optional.ofNullable(uri.getRawQuery()).orElse("");
    for (String part : Splitter.on('&').omitEmptyStrings().split(query)) {
      int at = part.indexOf('=');
      String name = part.substring(0, Math.max(0, at));
      if (!name.equals("endpoint") && !(name.equals("region") && scheme == Scheme.S3)) {
        // The value is left out, because it may be the signature of a shared access.
        throw new IllegalArgumentException(
            "\"%s\" in the URL of the archive: it takes only %s"
                .formatted(at < 0 ? part : name, scheme.parameters));
      }
      parameters.put(name, URLDecoder.decode(part.substring(at + 1), StandardCharsets.UTF_8));
    }
    return parameters;
  }

  /**
   * Opens the place; the first call shows whether it can be used.
   *
   * @param credentials directory with their files; empty: as the vendor's library finds them
   */
  public ObjectStore open(Optional<Path> credentials) {
    return switch (scheme) {
      case S3 -> S3Store.open(this, credentials);
      case GS -> GoogleStore.open(this, credentials);
      case AZ -> AzureStore.open(this, credentials);
    };
  }

  /** The name of an object in the bucket. */
  String key(String name) {
    return prefix.isEmpty() ? name : prefix + "/" + name;
  }

  /** What the names of everything below a folder begin with. */
  String below(String folder) {
    return folder.isEmpty() ? key("") : key(folder) + "/";
  }

  /** The opposite of {@link #key}. */
  String name(String key) {
    return key.substring(key("").length());
  }

  @Override
  public String toString() {
    return scheme.text()
        + "://"
        + (account.isEmpty() ? "" : account + "/")
        + bucket
        + (prefix.isEmpty() ? "" : "/" + prefix);
  }
}
