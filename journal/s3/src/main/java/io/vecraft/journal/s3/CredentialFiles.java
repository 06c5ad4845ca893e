package io.vecraft.journal.s3;

import io.vecraft.common.net.TrustedAuthorities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Credentials in the files {@code accessKeyId} and {@code secretAccessKey} of a directory, as a
 * mounted Secret has them. They are read for each request, so that replaced ones hold at once. A
 * directory with nothing but the authority of the store leaves the credentials to the AWS SDK.
 */
record CredentialFiles(Path directory) implements AwsCredentialsProvider {
  private static final AwsCredentialsProvider OF_SDK = DefaultCredentialsProvider.builder().build();

  @Override
  public AwsCredentials resolveCredentials() {
    return hasOnlyAuthority()
        ? OF_SDK.resolveCredentials()
        : AwsBasicCredentials.create(read("accessKeyId"), read("secretAccessKey"));
  }

  private boolean hasOnlyAuthority() {
    try (Stream<Path> files = Files.list(directory)) {
      // The names that Kubernetes adds to a mounted Secret begin with dots.
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> !name.startsWith("."))
          .toList()
          .equals(List.of(TrustedAuthorities.FILE));
    } catch (IOException e) {
      return false;
    }
  }

  private String read(String name) {
    Path file = directory.resolve(name);
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      throw SdkClientException.create("the credentials in " + file + " cannot be read", e);
    }
  }
}
