package io.vecraft.operator.kubernetes;

/** Brings the manifests of a repository into a namespace, and prunes what they no longer have. */
interface Delivery {
  void commit(String manifests) throws Exception;

  /** Takes the last commit back. */
  void revert() throws Exception;

  /** Waits until the last commit is applied, also to a namespace that was lost, and is healthy. */
  void awaitHealthy() throws Exception;

  void awaitDegraded() throws Exception;
}
