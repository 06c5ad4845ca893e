package io.vecraft.edge.service;

import io.vecraft.edge.admin.Archives;
import io.vecraft.edge.admin.Cluster;
import io.vecraft.edge.admin.CollectionService;
import io.vecraft.edge.admin.ErasureService;
import io.vecraft.edge.admin.Nodes;
import io.vecraft.edge.admin.Requests;

/** The services that manage collections, the cluster and its archive. */
public record AdminServices(
    CollectionService collections,
    Cluster cluster,
    Nodes nodes,
    Archives archives,
    ErasureService erasures,
    Requests requests) {}
