package io.vecraft.edge;

import io.vecraft.coordinator.append.AuditPartition;
import io.vecraft.edge.audit.AuditSettings;

/** The audit log that the edge writes to, and what it records there. */
public record AuditParts(AuditPartition partition, AuditSettings settings) {}
