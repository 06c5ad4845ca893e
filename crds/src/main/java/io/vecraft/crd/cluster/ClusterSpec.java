package io.vecraft.crd.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.vecraft.crd.common.DeletionPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Desired state of a cluster. Everything but the image has a default.
 *
 * @param image of Vecraft, for all roles
 * @param imagePullPolicy of that image
 * @param topology which Pods run the roles; null: separate ones
 * @param pods settings of all Pods; those of a role are added and take precedence
 * @param etcd the metadata store
 * @param journal the journal nodes
 * @param archive where the journal is archived; null: nowhere
 * @param restore data that a new cluster begins with; null: none
 * @param storage the storage nodes
 * @param query the query processors
 * @param gateway the gateways
 * @param control the controller, which places the replicas of shards
 * @param clock of the machines
 * @param certificates of the processes
 * @param authentication of clients
 * @param audit the audit log; null: the defaults of the processes
 * @param erasureIntervalSeconds between two passes of erasures; null: the default of the gateways
 * @param deletionPolicy whether volumes are retained or deleted with the resource
 * @param paused whether the operator changes nothing but certificates
 * @param stopped whether it has no Pods, and keeps its volumes
 * @param networkPolicies false leaves them out
 * @param podDisruptionBudgets false leaves them out
 */
@ValidationRule(
    value = "!has(self.restore) || has(self.restore.url) || has(self.archive)",
    message = "restore needs a url, or an archive")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ClusterSpec(
    @Required @Size(min = 1, max = 512) @JsonPropertyDescription("Image of Vecraft, for all roles.")
        String image,
    @Default("IfNotPresent") @JsonPropertyDescription("When nodes pull the image.")
        PullPolicy imagePullPolicy,
    @JsonPropertyDescription(
            "Compact runs all roles and etcd in the Pods of the journal, and ignores the sizes of the others. Separate, the default, gives each role its own Pods.")
        @Nullable Topology topology,
    @JsonPropertyDescription("Settings of all Pods.") @Nullable PodSettings pods,
    @Default("{\"managed\": {}}") @JsonPropertyDescription("The metadata store.") EtcdSpec etcd,
    @Default("{}") @JsonPropertyDescription("The journal nodes.") JournalSpec journal,
    @JsonPropertyDescription("Where the journal is archived, for recovery. Default: nowhere.")
        @Nullable ArchiveSpec archive,
    @JsonPropertyDescription(
            "Create the cluster with the data of an archive. It has no effect on a cluster that has data.")
        @Nullable RestoreSpec restore,
    @Default("{}") @JsonPropertyDescription("The storage nodes.") StorageSpec storage,
    @Default("{}") @JsonPropertyDescription("The query processors.") QuerySpec query,
    @Default("{}") @JsonPropertyDescription("The gateways.") GatewaySpec gateway,
    @Default("{}") @JsonPropertyDescription("The controller, which places the replicas of shards.")
        ControlSpec control,
    @Default("{}") @JsonPropertyDescription("The clocks of the machines.") ClockSpec clock,
    @Default("{}")
        @JsonPropertyDescription("Certificates that the processes authenticate each other with.")
        CertificatesSpec certificates,
    @Default("{}") @JsonPropertyDescription("Access to the gateways.")
        AuthenticationSpec authentication,
    @JsonPropertyDescription("The audit log. With it, gateways also print its heads to their log.")
        @Nullable AuditSpec audit,
    @Min(0)
        @Max(2_592_000)
        @JsonPropertyDescription(
            "Seconds between two passes that remove erased records from all files. A day when absent.")
        @Nullable Integer erasureIntervalSeconds,
    @Default("Retain")
        @JsonPropertyDescription(
            "Whether volumes, the authority and the first key are retained or deleted with this"
                + " resource: Retain or Delete.")
        DeletionPolicy deletionPolicy,
    @Default("false")
        @JsonPropertyDescription("Change nothing but certificates, which are still renewed.")
        boolean paused,
    @JsonPropertyDescription("Stop all Pods, and keep the volumes.") @Nullable Boolean stopped,
    @JsonPropertyDescription("Whether the operator creates NetworkPolicies; true when absent.")
        @Nullable Boolean networkPolicies,
    @JsonPropertyDescription("Whether the operator creates PodDisruptionBudgets; true when absent.")
        @Nullable Boolean podDisruptionBudgets) {

  public ClusterSpec {
    imagePullPolicy = imagePullPolicy == null ? PullPolicy.IF_NOT_PRESENT : imagePullPolicy;
    etcd = etcd == null ? EtcdSpec.DEFAULT : etcd;
    journal = journal == null ? JournalSpec.DEFAULT : journal;
    storage = storage == null ? StorageSpec.DEFAULT : storage;
    query = query == null ? QuerySpec.DEFAULT : query;
    gateway = gateway == null ? GatewaySpec.DEFAULT : gateway;
    control = control == null ? ControlSpec.DEFAULT : control;
    clock = clock == null ? ClockSpec.DEFAULT : clock;
    certificates = certificates == null ? CertificatesSpec.DEFAULT : certificates;
    authentication = authentication == null ? AuthenticationSpec.DEFAULT : authentication;
    deletionPolicy = deletionPolicy == null ? DeletionPolicy.RETAIN : deletionPolicy;
  }

  public boolean wantsCompact() {
    return topology == Topology.COMPACT;
  }

  /** Whether its Pods are to be stopped. */
  public boolean stops() {
    return Boolean.TRUE.equals(stopped);
  }
}
