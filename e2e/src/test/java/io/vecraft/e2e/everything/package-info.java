/**
 * The test of everything: clients use a random subset of the features of data while maintenance
 * runs, and a model judges every answer. {@code Run} is the place to start reading.
 *
 * <p>A seed fails unless all of this holds:
 *
 * <ul>
 *   <li>Every write is in the journal's order once, after all that was acknowledged before it. Its
 *       outcome and version follow from that order.
 *   <li>Every read equals the model at the timestamp that it reports. A strong read misses no
 *       acknowledged write, and a session none of its own.
 *   <li>Every passage has the vector of its text, and a record scores as its best passage.
 *   <li>BM25 equals that of a new Lucene index of the visible records, bit for bit. A walk of a
 *       graph may miss records, but its scores must be right.
 *   <li>The replicas of a shard have one checksum, which never changes for a given moment.
 *   <li>The log has no error, except those that name a file which the test has damaged.
 *   <li>No file, mapping or open file remains of a dropped collection, a split shard or a moved
 *       replica.
 * </ul>
 *
 * <p>A request that overlaps a drop, a swap or the move of an alias may reach either collection.
 * The answer of such a write is not compared, but what later reads see of it is. A read that is not
 * strong may reach any collection that has had its name.
 *
 * <p>{@code -Dvecraft.everything.minutes=N} runs one test class for that long, and {@code
 * -Dvecraft.everything.steps=true} also prints the steps of seeds that pass.
 */
@NullMarked
package io.vecraft.e2e.everything;

import org.jspecify.annotations.NullMarked;
