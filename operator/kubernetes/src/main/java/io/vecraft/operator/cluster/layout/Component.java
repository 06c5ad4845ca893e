package io.vecraft.operator.cluster.layout;

import io.fabric8.kubernetes.api.model.Quantity;
import io.vecraft.common.tls.ProcessRole;

/** The components of a cluster that run in Pods. */
public enum Component implements PodGroup {
  ETCD("etcd", ProcessRole.ETCD, "50m"),
  JOURNAL("journal", ProcessRole.JOURNAL, "50m"),
  STORAGE("storage", ProcessRole.STORAGE, "50m"),
  QUERY("query", ProcessRole.QUERY, "25m"),
  GATEWAY("gateway", ProcessRole.GATEWAY, "25m"),
  CONTROL("control", ProcessRole.CONTROL, "10m");

  private final String text;
  private final ProcessRole role;
  private final String cpu;

  Component(String text, ProcessRole role, String cpu) {
    this.text = text;
    this.role = role;
    this.cpu = cpu;
  }

  /** The role in the certificate of its processes. */
  public ProcessRole role() {
    return role;
  }

  /** The CPU that a Pod requests by default. */
  public Quantity cpu() {
    return new Quantity(cpu);
  }

  @Override
  public String text() {
    return text;
  }

  @Override
  public Component component() {
    return this;
  }
}
