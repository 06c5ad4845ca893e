package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * The data of a new cluster, from an archive. Ignored once the cluster exists.
 *
 * @param url of a bucket and a prefix; null: the cluster's own archive, with its Secrets
 * @param credentialsSecret name of a Secret with the files of the credentials
 * @param cluster id of the archived cluster; null: the only one
 * @param to the moment: a time, a version, the name of a snapshot, or {@code latest}
 * @param checkpoints whether storage nodes start from archived checkpoints; null: they do
 * @param keySecret name of a Secret with the key file {@code keys}
 * @param ifArchived whether an empty archive gives an empty cluster, and any other its newest
 *     descendant
 */
@ValidationRule(
    value = "!has(self.ifArchived) || !self.ifArchived || self.to == 'latest'",
    message = "ifArchived restores the latest moment: remove it, or remove to")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RestoreSpec(
    @Size(max = 1024)
        @Pattern(ArchiveSpec.URL)
        @JsonPropertyDescription(
            "As archive.url. When absent, that archive is read, with its Secrets.")
        @Nullable String url,
    @JsonPropertyDescription("As archive.credentialsSecret.") @Nullable String credentialsSecret,
    @JsonPropertyDescription(
            "Id of the archived cluster, if the archive has several. With ifArchived, its newest descendant is restored.")
        @Nullable String cluster,
    @Default("latest")
        @JsonPropertyDescription(
            "A time such as 2026-01-31T12:00:00Z, a version, a snapshot's name, or latest.")
        String to,
    @JsonPropertyDescription(
            "Whether storage nodes start from the checkpoints at url, or build their indexes again."
                + " When absent, they start from the checkpoints.")
        @Nullable Boolean checkpoints,
    @JsonPropertyDescription("As archive.keySecret.") @Nullable String keySecret,
    @JsonPropertyDescription(
            "Begin empty if the archive is empty, and else restore the newest descendant of its database.")
        @Nullable Boolean ifArchived) {
  private static final String LATEST = "latest";

  public RestoreSpec {
    to = to == null ? LATEST : to;
  }

  /** The same with the place of the cluster's archive, if it names none. */
  public RestoreSpec or(@Nullable ArchiveSpec archive) {
    return url != null || archive == null
        ? this
        : new RestoreSpec(
            archive.url(),
            credentialsSecret == null ? archive.credentialsSecret() : credentialsSecret,
            cluster,
            to,
            checkpoints,
            keySecret == null ? archive.keySecret() : keySecret,
            ifArchived);
  }

  public boolean onlyIfArchived() {
    return Boolean.TRUE.equals(ifArchived);
  }
}
