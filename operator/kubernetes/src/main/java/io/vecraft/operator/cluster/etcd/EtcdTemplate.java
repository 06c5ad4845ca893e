package io.vecraft.operator.cluster.etcd;

import io.vecraft.operator.cluster.layout.OperatorPods;
import java.util.Optional;

/**
 * What changes in the objects of a managed etcd while a cluster runs.
 *
 * @param trust a changed value replaces the Pods, so that they read trusted authorities
 * @param operator the operator's Pods, which connect to etcd
 */
public record EtcdTemplate(Optional<String> trust, Optional<OperatorPods> operator) {}
