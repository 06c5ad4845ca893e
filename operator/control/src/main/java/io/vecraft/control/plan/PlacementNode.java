package io.vecraft.control.plan;

/**
 * A storage node that replicas can be on.
 *
 * @param name unique in the cluster
 * @param zone what fails together with it; empty is a zone like any other
 * @param capacity what it has for replicas
 */
public record PlacementNode(String name, String zone, Bytes capacity) {}
