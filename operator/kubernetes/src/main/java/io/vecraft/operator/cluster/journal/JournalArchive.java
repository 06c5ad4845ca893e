package io.vecraft.operator.cluster.journal;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.vecraft.crd.cluster.ArchiveSpec;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.RestoreSpec;
import io.vecraft.operator.cluster.pods.PodParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the Pods of journal nodes need for the archive that they write, and for the one that a new
 * cluster is restored from. Storage nodes keep checkpoints in the archive, and read it when they
 * have lost shards.
 *
 * <p>The Secrets may be missing: the node reads them for each request once they exist, and a
 * restored cluster does not need them any more.
 */
public record JournalArchive(Optional<ArchiveSpec> archive, Optional<RestoreSpec> restore) {
  private static final String ARCHIVE = "archive";
  private static final String RESTORE = "restore";
  private static final String KEY = "-key";
  private static final String DIRECTORY = "/etc/vecraft/";

  public static JournalArchive of(ClusterSpec spec) {
    return new JournalArchive(
        Optional.ofNullable(spec.archive()),
        Optional.ofNullable(spec.restore()).map(restore -> restore.or(spec.archive())));
  }

  /** For nodes that a cluster is not created with. */
  public JournalArchive withoutRestore() {
    return new JournalArchive(archive, Optional.empty());
  }

  public List<String> arguments() {
    var arguments = new ArrayList<String>();
    archive.ifPresent(spec -> {
      arguments.add("--archive=" + spec.url());
      arguments.add("--archive-interval-s=" + spec.intervalSeconds());
      Optional.ofNullable(spec.windowSeconds())
          .ifPresent(seconds -> arguments.add("--archive-window-s=" + seconds));
    });
    restore.ifPresent(spec -> {
      arguments.add("--restore-from=" + spec.url());
      arguments.add("--restore-to=" + spec.to());
      if (spec.onlyIfArchived()) {
        arguments.add("--restore-if-archived");
      }
      Optional.ofNullable(spec.cluster()).ifPresent(id -> arguments.add("--restore-cluster=" + id));
    });
    arguments.addAll(checkpoints());
    arguments.addAll(credentials());
    return List.copyOf(arguments);
  }

  /**
   * For storage nodes, which read their own archive unless they are given another.
   *
   * @param present their set. One that does not know of the restore stays so, or a new operator
   *     would restart its Pods
   */
  public JournalArchive ofStorage(Optional<StatefulSet> present) {
    boolean knows =
        present
            .map(set ->
                set.getSpec().getTemplate().getSpec().getContainers().stream()
                    .flatMap(container -> container.getArgs().stream())
                    .anyMatch(argument -> argument.startsWith("--restore-from=")))
            .orElse(true);
    return new JournalArchive(
        archive,
        restore.filter(spec ->
            spec.checkpoints() != null
                || (knows && archive.filter(own -> own.url().equals(spec.url())).isEmpty())));
  }

  /** The arguments of storage nodes. */
  public List<String> storageArguments() {
    var arguments = new ArrayList<String>();
    archive.ifPresent(spec -> arguments.add("--archive=" + spec.url()));
    restore.ifPresent(spec -> {
      arguments.add("--restore-from=" + spec.url());
      if (Boolean.FALSE.equals(spec.checkpoints())) {
        arguments.add("--rebuild-indexes");
      }
    });
    arguments.addAll(checkpoints());
    arguments.addAll(credentials());
    return List.copyOf(arguments);
  }

  private List<String> checkpoints() {
    return archive.stream()
        .flatMap(spec -> Stream.ofNullable(spec.checkpoints()))
        .map(count -> "--archive-checkpoints=" + count)
        .toList();
  }

  private List<String> credentials() {
    return secrets().keySet().stream()
        .map(name ->
            name.endsWith(KEY)
                ? "--%s-file=%s%s/keys".formatted(name, DIRECTORY, name)
                : "--%s-credentials=%s%s".formatted(name, DIRECTORY, name))
        .toList();
  }

  public List<VolumeMount> mounts() {
    return secrets().keySet().stream()
        .map(name -> PodParts.mount(name, DIRECTORY + name, true))
        .toList();
  }

  public List<Volume> volumes() {
    return secrets().entrySet().stream()
        .map(secret ->
            new VolumeBuilder(PodParts.secret(secret.getKey(), secret.getValue()))
                .editSecret()
                .withOptional(true)
                .endSecret()
                .build())
        .toList();
  }

  /**
   * Names the first of its Secrets that does not exist. Their volumes are optional, so Pods start.
   */
  public Optional<String> missingSecret(Predicate<String> exists) {
    return secrets().entrySet().stream()
        .filter(secret -> !exists.test(secret.getValue()))
        .findFirst()
        .map(secret ->
            "Secret %s does not exist: create it, or correct %s"
                .formatted(
                    secret.getValue(),
                    secret.getKey().endsWith(KEY)
                        ? secret.getKey().replace(KEY, ".keySecret")
                        : secret.getKey() + ".credentialsSecret"));
  }

  /** Names of Secrets, by the names of their volumes. */
  private SequencedMap<String, String> secrets() {
    var secrets = new TreeMap<String, String>();
    archive
        .flatMap(spec -> Optional.ofNullable(spec.credentialsSecret()))
        .ifPresent(secret -> secrets.put(ARCHIVE, secret));
    restore
        .flatMap(spec -> Optional.ofNullable(spec.credentialsSecret()))
        .ifPresent(secret -> secrets.put(RESTORE, secret));
    archive
        .flatMap(spec -> Optional.ofNullable(spec.keySecret()))
        .ifPresent(secret -> secrets.put(ARCHIVE + KEY, secret));
    restore
        .flatMap(spec -> Optional.ofNullable(spec.keySecret()))
        .ifPresent(secret -> secrets.put(RESTORE + KEY, secret));
    return secrets;
  }

  /** Azure gives a workload identity only to Pods that ask for it. */
  private Map<String, String> identityLabels() {
    return Stream.concat(
                archive.map(ArchiveSpec::url).stream(), restore.map(RestoreSpec::url).stream())
            .anyMatch(url -> url.startsWith("az:"))
        ? Map.of("azure.workload.identity/use", "true")
        : Map.of();
  }

  public PodTemplateSpec withAccount(PodTemplateSpec template) {
    return archive
        .flatMap(spec -> Optional.ofNullable(spec.serviceAccount()))
        .map(account ->
            new PodTemplateSpecBuilder(template)
                .editMetadata()
                .addToLabels(identityLabels())
                .endMetadata()
                .editSpec()
                .withServiceAccountName(account)
                .endSpec()
                .build())
        .orElse(template);
  }
}
