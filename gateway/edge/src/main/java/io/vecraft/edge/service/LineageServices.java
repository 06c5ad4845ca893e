package io.vecraft.edge.service;

import io.vecraft.edge.lineage.AuditService;
import io.vecraft.edge.lineage.Journals;

/** The services that show what has happened: the journal and the audit log. */
public record LineageServices(Journals journals, AuditService audit) {}
