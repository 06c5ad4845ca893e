package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where the journal is archived.
 *
 * @param url of a bucket and a prefix
 * @param credentialsSecret name of a Secret with the files of the credentials
 * @param serviceAccount of the journal and storage Pods, for a workload identity
 * @param intervalSeconds between two uploads
 * @param windowSeconds how long every moment is kept; null: as the journal nodes do by default
 * @param checkpoints of each shard that the archive keeps; null: as the nodes do by default
 * @param keySecret name of a Secret with the key file {@code keys}
 * @param earlierDatabases ids of those that this cluster is not meant to continue
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ArchiveSpec(
    @Required
        @Size(max = 1024)
        @Pattern(ArchiveSpec.URL)
        @JsonPropertyDescription(
            "s3://BUCKET/PREFIX?region=REGION, gs://BUCKET/PREFIX or az://ACCOUNT/CONTAINER/PREFIX; with the parameter endpoint=URL for another store.")
        String url,
    @JsonPropertyDescription(
            "Secret with accessKeyId and secretAccessKey (S3), credentials.json (Google) or accountKey (Azure), and ca.crt if the store has a private"
                + " authority; may be replaced. With serviceAccount it may have ca.crt alone.")
        @Nullable String credentialsSecret,
    @JsonPropertyDescription(
            "Service account of the journal and storage Pods, if that gives access to the bucket.")
        @Nullable String serviceAccount,
    @Default("10") @Min(1) @Max(300) @JsonPropertyDescription("Seconds between two uploads.")
        int intervalSeconds,
    @Min(0)
        @JsonPropertyDescription(
            "Seconds that every moment is kept, at least 3600; 0: for ever. Default: 7 days.")
        @ValidationRule(
            value = "self == 0 || self >= 3600",
            message = "windowSeconds is 0, or at least 3600")
        @Nullable Integer windowSeconds,
    @Min(0)
        @Max(100)
        @JsonPropertyDescription(
            "Checkpoints of each shard that are kept, so that a restore need not build its indexes;"
                + " 0: none. 2 when absent.")
        @Nullable Integer checkpoints,
    @JsonPropertyDescription(
            "Secret whose entry keys is a file of 'vecraft archive keygen'; may be replaced. Absent: the archive is not encrypted.")
        @Nullable String keySecret,
    @JsonPropertyDescription(
            "Ids of earlier databases of this resource in the archive that it is not meant to continue.")
        @Nullable List<String> earlierDatabases) {
  static final String URL = "^(s3|gs|az)://[^/?@]+(/[^?]*)?([?].*)?$";
  private static final int INTERVAL = 10;

  public ArchiveSpec {
    intervalSeconds = intervalSeconds == 0 ? INTERVAL : intervalSeconds;
  }
}
