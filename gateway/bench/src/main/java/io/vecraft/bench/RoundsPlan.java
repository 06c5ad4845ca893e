package io.vecraft.bench;

/**
 * The size of a comparison in {@link Rounds}.
 *
 * @param seconds of the rounds that count; for half as long before them the server compiles its
 *     code
 */
public record RoundsPlan(int vectors, int dimension, int seconds, long seed) {}
