package io.vecraft.operator.cluster.report;

/** A condition that a step of a pass has found. */
public record Finding(String type, boolean holds, String reason, String message) {}
