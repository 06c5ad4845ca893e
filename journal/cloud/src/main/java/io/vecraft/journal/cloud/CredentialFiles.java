package io.vecraft.journal.cloud;

import java.io.IOException;
import java.nio.file.Path;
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
    return new CredentialDirectory(directory).hasOnlyAuthority()
        ? OF_SDK.resolveCredentials()
        : AwsBasicCredentials.create(read("accessKeyId"), read("secretAccessKey"));
  }

  private String read(String name) {
    try {
      return new CredentialDirectory(directory).read(name);
    } catch (IOException e) {
      throw SdkClientException.create(e.getMessage(), e);
    }
  }
}
