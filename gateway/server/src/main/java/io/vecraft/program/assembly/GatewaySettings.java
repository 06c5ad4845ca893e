package io.vecraft.program.assembly;

import io.vecraft.edge.Origins;
import io.vecraft.edge.TlsFiles;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.limits.Limits;
import io.vecraft.inference.model.LocalModels;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * How a gateway serves clients.
 *
 * @param host address to bind to; keys are required unless it is a loopback address
 * @param port 0 picks a free one
 * @param requireKeys whether API keys are required
 * @param allowedHosts names, beside those of this machine, for browsers while no key is required
 * @param origins whose web pages may read answers
 * @param console whether browsers get the console
 * @param qdrantPorts of Qdrant's API; none: it is not served
 * @param qdrantSmallNumbers whether Qdrant's REST API returns versions below 2^53
 * @param tls certificate and key, reloaded
 * @param adminKey file of the first key; the same for all gateways of a cluster
 * @param issuers file with the issuers whose signed tokens are accepted
 * @param embeddingUrls URLs that embedding providers may be at or below
 * @param embeddingKeys directory of their keys; empty allows any file
 * @param models the local models that collections may name
 * @param limits what is refused
 * @param drainMs how long it keeps answering after the signal to end
 * @param audit what it records
 */
public record GatewaySettings(
    String host,
    int port,
    boolean requireKeys,
    List<String> allowedHosts,
    Origins origins,
    boolean console,
    List<Integer> qdrantPorts,
    boolean qdrantSmallNumbers,
    Optional<TlsFiles> tls,
    Optional<Path> adminKey,
    Optional<Path> issuers,
    List<URI> embeddingUrls,
    Optional<Path> embeddingKeys,
    LocalModels models,
    Limits limits,
    long drainMs,
    AuditSettings audit) {}
