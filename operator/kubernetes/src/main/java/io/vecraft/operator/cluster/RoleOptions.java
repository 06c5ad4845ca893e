package io.vecraft.operator.cluster;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.vecraft.crd.cluster.ClusterSpec;
import io.vecraft.crd.cluster.ControlSpec;
import io.vecraft.crd.cluster.GatewayEmbeddingSpec;
import io.vecraft.crd.cluster.GatewaySpec;
import io.vecraft.operator.cluster.access.AuditArguments;
import io.vecraft.operator.cluster.layout.ClusterNames;
import io.vecraft.operator.cluster.layout.JournalPool;
import io.vecraft.operator.cluster.layout.Ports;
import io.vecraft.operator.cluster.pods.Networks;
import io.vecraft.operator.cluster.pods.PodParts;
import io.vecraft.operator.engine.EmbeddingKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** What the roles gateway and control need of a Pod, whether it is their own or a compact one. */
record RoleOptions(ClusterNames names, ClusterSpec spec) {
  private static final String KEY = "/etc/vecraft/key";
  private static final String HTTPS = "/etc/vecraft/https";

  List<ServicePort> publicPorts() {
    GatewaySpec gateway = spec.gateway();
    ServicePort port = Networks.port("http", Ports.PUBLIC);
    port.setNodePort(gateway.service().nodePort());
    return gateway.servesQdrant()
        ? List.of(
            port,
            Networks.port("qdrant-http", Ports.QDRANT_REST),
            Networks.port("qdrant-grpc", Ports.QDRANT_GRPC))
        : List.of(port);
  }

  List<String> gatewayArguments() {
    var all = new ArrayList<String>();
    all.add("--host=0.0.0.0");
    all.add("--port=" + Ports.PUBLIC);
    all.add("--admin-key-file=" + KEY + "/key");
    if (spec.gateway().https().isPresent()) {
      all.add("--tls-cert=" + HTTPS + "/tls.crt");
      all.add("--tls-key=" + HTTPS + "/tls.key");
    }
    spec.gateway()
        .embeddings()
        .ifPresent(e -> {
          e.allowedUrls().forEach(url -> all.add("--embedding-url=" + url));
          // Also without keys: collections must not name other files of a gateway.
          all.add("--embedding-key-dir=" + EmbeddingKeys.DIRECTORY);
        });
    spec.gateway().localModels().forEach(model -> all.add("--model=" + model));
    if (Boolean.FALSE.equals(spec.gateway().console())) {
      all.add("--no-console");
    }
    if (spec.gateway().servesQdrant()) {
      all.add("--qdrant");
    }
    all.addAll(AuditArguments.ofGateways(spec));
    Optional.ofNullable(spec.erasureIntervalSeconds())
        .ifPresent(s -> all.add("--erasure-interval-s=" + s));
    return List.copyOf(all);
  }

  List<VolumeMount> gatewayMounts() {
    var all = new ArrayList<VolumeMount>();
    all.add(PodParts.mount("key", KEY, true));
    if (spec.gateway().https().isPresent()) {
      all.add(PodParts.mount("https", HTTPS, true));
    }
    if (embeddingKeys().isPresent()) {
      all.add(PodParts.mount("embedding", EmbeddingKeys.DIRECTORY, true));
    }
    return List.copyOf(all);
  }

  List<Volume> gatewayVolumes() {
    var all = new ArrayList<Volume>();
    all.add(PodParts.secret("key", spec.authentication().secret().orElse(names.bootstrapKey())));
    spec.gateway()
        .https()
        .map(t -> PodParts.secret("https", t.given().orElse(names.publicCertificate())))
        .ifPresent(all::add);
    // Optional for gateways: a request that needs a missing key is refused.
    embeddingKeys().map(s -> PodParts.optionalSecret("embedding", s)).ifPresent(all::add);
    return List.copyOf(all);
  }

  private Optional<String> embeddingKeys() {
    return spec.gateway().embeddings().flatMap(GatewayEmbeddingSpec::keys);
  }

  List<ContainerPort> gatewayPorts() {
    return publicPorts().stream()
        .map(port -> PodParts.port(port.getName(), port.getPort()))
        .toList();
  }

  /** The ports that a Pod with a gateway opens to everybody. */
  int[] openPorts() {
    return IntStream.concat(
            publicPorts().stream().mapToInt(ServicePort::getPort), IntStream.of(Ports.OPS))
        .toArray();
  }

  List<String> controlArguments() {
    ControlSpec control = spec.control();
    var all = new ArrayList<String>();
    all.add("--replicas=" + control.shardReplicas());
    all.add("--grace-s=" + control.graceSeconds());
    Optional.ofNullable(control.repairs()).ifPresent(n -> all.add("--repairs=" + n));
    Optional.ofNullable(control.moves()).ifPresent(n -> all.add("--moves=" + n));
    Optional.ofNullable(control.splitRecords()).ifPresent(n -> all.add("--split-records=" + n));
    if (!control.spreads()) {
      all.add("--spread=off");
    }
    if (spec.journal().dataNodes() != null) {
      all.add("--data-pool=" + JournalPool.DATA.name());
    }
    return List.copyOf(all);
  }
}
