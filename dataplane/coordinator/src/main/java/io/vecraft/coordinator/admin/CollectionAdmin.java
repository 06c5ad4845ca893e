package io.vecraft.coordinator.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.append.LevelGate;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.VectorDefinition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;

/**
 * Collections, keys, nodes that leave, and how many partitions there are: records of the SYSTEM
 * partition. Calls block up to the deadline. Errors are {@link VecraftException}s as of {@link
 * WritePath}. Descriptions with the state of shards come from {@link
 * io.vecraft.coordinator.read.Read.Describe}.
 */
public interface CollectionAdmin {
  /** The text fields of a collection. */
  int TEXT_FIELDS_MAX = 32;

  /** The named vectors of a collection. */
  int VECTORS_MAX = 32;

  /** The annotations of a collection. */
  int ANNOTATIONS_MAX = 1_000;

  /** The keys and values of all annotations of a collection, in UTF-8. */
  int ANNOTATION_BYTES_MAX = 256 << 10;

  /** Among the vectors of an {@link Alteration}, this drops the one of its name. */
  VectorDefinition DROPPED = VectorDefinition.newBuilder().setKind("dropped").build();

  /** The weight of a text field. */
  int WEIGHT_MAX = 1_000_000;

  /** The default lifetime of a record: 100 years. */
  long TTL_S_MAX = 100L * 365 * 24 * 3_600;

  /**
   * Makes a collection; unset fields of the definition get their defaults. Without a layout and a
   * quantization the layout is {@code auto}, or {@code compact} while a process does not support
   * that. If the collection exists, the answer is what exists, or {@code collection_exists} if it
   * differs in a field that the request names.
   *
   * @param given the fields that the request names, including those that have their default as no
   *     value
   */
  Created create(WriteContext context, CollectionDefinition definition, Set<FieldDescriptor> given);

  /** Makes a collection, for a request that names only the fields that have a value. */
  default Created create(WriteContext context, CollectionDefinition definition) {
    return create(context, definition, Set.of());
  }

  /**
   * Changes what may change.
   *
   * @param owner on whose behalf; {@code collection_owned} when the collection has another owner
   */
  Changed alter(WriteContext context, Optional<String> owner, String name, Alteration alteration);

  /**
   * Exchanges the names, aliases and owners of two collections, at one moment for all readers.
   * Returns what the session's next token holds.
   */
  long swap(WriteContext context, String first, String second);

  /**
   * Sets and removes aliases, all or none. Acknowledged once no partition takes a write that was
   * routed by their former meaning. Returns what the session's next token holds.
   */
  long changeAliases(WriteContext context, List<AliasAction> actions);

  /** The aliases that are in force, each with the name of its collection. */
  SortedMap<String, String> aliases();

  /**
   * Drops a collection. Acknowledged once no partition takes writes of it.
   *
   * @param owner on whose behalf; {@code collection_owned} when the collection has another owner
   */
  Dropped drop(WriteContext context, Optional<String> owner, String name);

  /**
   * Journals changes of roles, identities and keys as one record.
   *
   * @param request the name and the arguments of the call, by which a retry is recognised
   * @return the stamp, once the catalog here includes it; empty if access was not as an {@code
   *     ExpectAccess} among the operations says
   */
  OptionalLong changeAccess(WriteContext context, List<Operation> operations, List<String> request);

  /**
   * Marks a node as leaving the cluster, or takes the mark back. Returns the stamp.
   *
   * @param forced leave even though fewer replicas than wanted remain
   */
  long setNodeLeaving(WriteContext context, String node, boolean leaving, boolean forced);

  /**
   * Wants so many DATA partitions. Returns the stamp.
   *
   * @throws VecraftException {@code conflict} for fewer than there are to be, and where no control
   *     process is there to open them; {@code invalid_argument} for too many at a time
   */
  long wantDataPartitions(WriteContext context, int count);

  /**
   * Wants a partition of the journal with so many replicas in a pool of journal nodes; control
   * brings it there. Returns the stamp.
   *
   * @param pool its name
   * @param replicas 0 for as many as the journal has nodes, in the shared pool
   * @throws VecraftException {@code not_found} for a partition that is not open; {@code
   *     invalid_argument} for SYSTEM, a bad name, or a number of replicas that cannot be; {@code
   *     conflict} where no control process has begun
   */
  long wantPartitionIn(WriteContext context, int partition, String pool, int replicas);

  /**
   * Wants a shard in another DATA partition; control moves it. Returns the stamp.
   *
   * @throws VecraftException {@code not_found} for a number that none of its shards has; as {@link
   *     io.vecraft.journal.catalog.ShardHomes#require} for a partition that it cannot be in
   */
  long wantShardIn(WriteContext context, String name, int shard, int partition);

  /** Raises the feature level for the writes of records. */
  LevelGate levels();

  /** Fills standby embeddings. */
  FillWriter standby();

  /**
   * A collection that exists.
   *
   * @param state as the catalog has it
   * @param created whether this request (or the one that it retries) made it
   * @param stamp what the session's next token holds
   */
  record Created(CollectionState state, boolean created, long stamp) {}

  /**
   * A collection after a change.
   *
   * @param state as the catalog has it
   * @param stamp what the session's next token holds
   */
  record Changed(CollectionState state, long stamp) {}

  /**
   * A collection that is gone.
   *
   * @param collectionId the id that it had
   * @param stamp what the session's next token holds
   */
  record Dropped(long collectionId, long stamp) {}

  /**
   * A change of a collection.
   *
   * @param values the new values; maps hold the entries that change, and an empty index or
   *     annotation is removed
   * @param fields those that change; one that has no value goes back to its default
   */
  record Alteration(CollectionDefinition values, Set<FieldDescriptor> fields) {
    /** Changes the fields that have a value. */
    public static Alteration of(CollectionDefinition values) {
      return new Alteration(values, values.getAllFields().keySet());
    }
  }
}
