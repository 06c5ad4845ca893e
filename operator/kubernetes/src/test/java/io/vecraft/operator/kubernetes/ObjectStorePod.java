package io.vecraft.operator.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** MinIO in the node, with the bucket "backups". It stays for later tests. */
final class ObjectStorePod {
  static final String SECRET =
      """
      apiVersion: v1
      kind: Secret
      metadata: {name: archive}
      stringData: {accessKeyId: vecraft-test, secretAccessKey: vecraft-test-secret}
      """;

  private ObjectStorePod() {}

  static String url(String place) {
    return "s3://backups/" + place + "?region=us-east-1&endpoint=http://store.s3.svc:9000";
  }

  static void start(OneNode node) throws IOException, InterruptedException {
    var pod = node.client().pods().inNamespace("s3").withName("store");
    if (pod.get() == null) {
      node.exec("mkdir", "-p", "/var/s3/data/backups");
      node.copy(Programs.find("minio"), "/var/s3/minio");
      String objects = Files.readString(Path.of("src/test/resources/restore/store.yaml"));
      OneNode.await(
          "the namespace takes Pods",
          () -> !node.client().resourceList(objects).serverSideApply().isEmpty());
    }
    OneNode.await("the S3 server runs", () -> pod.get().getStatus().getPhase().equals("Running"));
  }
}
