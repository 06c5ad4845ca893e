package io.vecraft.operator.cluster.layout;

/** A group of identical Pods, with its names and labels. */
public sealed interface PodGroup permits Component, Pool, JournalPool {
  /** As in names and labels. */
  String text();

  /** The component that runs in its Pods. */
  Component component();
}
