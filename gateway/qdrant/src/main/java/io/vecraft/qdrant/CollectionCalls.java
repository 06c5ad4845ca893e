package io.vecraft.qdrant;

import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.CollectionInfo;
import io.qdrant.client.grpc.Collections.CollectionParams;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.DeleteCollection;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Points.CreateVectorNameRequest;
import io.qdrant.client.grpc.Points.DeleteVectorNameRequest;
import io.qdrant.client.grpc.Points.DenseVectorCreationConfig;
import io.qdrant.client.grpc.Points.ReadConsistency;
import io.qdrant.client.grpc.Points.SparseVectorCreationConfig;
import io.qdrant.client.grpc.Points.UpdateResult;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.CollectionDescription;
import io.vecraft.edge.admin.CollectionService;
import io.vecraft.edge.auth.Permit;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.service.Services;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The calls about collections and the names of their vectors. */
public final class CollectionCalls {
  private final Database database;
  private final Services services;

  CollectionCalls(Database database) {
    this.database = database;
    this.services = database.services();
  }

  /** The names of those that the caller may read. */
  public List<String> list(QdrantCall call) {
    Catalog catalog = services.newestCatalog();
    Predicate<String> visible = call.call().permit().visible();
    return catalog.collections().stream()
        .map(state -> state.getDefinition().getName())
        .filter(visible)
        .sorted()
        .toList();
  }

  public boolean exists(QdrantCall call, String name) {
    database.permitted(call, name);
    return services.newestCatalog().resolve(name).isPresent();
  }

  public CollectionInfo get(QdrantCall call, String name) {
    Shape shape = database.newest(call, database.permitted(call, name));
    CollectionDefinition definition = shape.definition();
    Permit permit = call.call().permit();
    permit.implyTenant(definition);
    CollectionDescription description = services.records().reads().describe(call.call(), name);
    if (!description.state().getDefinition().getName().equals(shape.name())) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "alias " + name + " has just moved; try again");
    }
    boolean counts =
        definition.getTenancy() ? permit.seesItsTenantOf(definition) : permit.seesAllOf(definition);
    CollectionInfo.Builder info = CollectionInfos.of(shape, description);
    if (counts) {
      // The description does not wait for the caller's own writes.
      info.setPointsCount(count(call, name, Optional.empty()));
    } else if (permit.seesAllOf(definition)) {
      info.setPointsCount(description.records());
    }
    PayloadIndexes.of(definition)
        .forEach((path, index) -> {
          var shown = index.toBuilder();
          FieldPath field = PayloadPath.parse(path, "field_name").field();
          // Without an index of the engine, the count would read every record.
          if (counts
              && (definition.containsIndexes(field.toString())
                  || definition.containsSchema(field.toString()))) {
            Filter held =
                ValueType.of(index.getDataType())
                    .map(type -> type.at(field))
                    .orElse(new Filter.Exists(field));
            shown.setPoints(count(call, name, Optional.of(held)));
          }
          info.putPayloadSchema(path, shown.build());
        });
    return info.build();
  }

  private long count(QdrantCall call, String name, Optional<Filter> filter) {
    var read = Database.reading(call, ReadConsistency.getDefaultInstance());
    return services.records().reads().count(call.call(), name, filter, read).count();
  }

  public boolean create(QdrantCall call, CreateCollection request) {
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    var params = database.definition(CollectionSettings.definition(request));
    CollectionService.Changed made;
    try {
      made = services.admin().collections().create(call.call(), name, params);
    } catch (VecraftException e) {
      throw e.code() == ErrorCode.COLLECTION_EXISTS ? QdrantErrors.exists(name) : e;
    }
    database.changedCatalog(call, made.stamp());
    if (!made.created()) {
      throw QdrantErrors.exists(name);
    }
    if (request.hasStrictModeConfig()) {
      CollectionSettings.warnings(database.newest(call, name).definition(), call::ignores);
    }
    return true;
  }

  public boolean update(QdrantCall call, UpdateCollection request) {
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    database.alter(call, name, CollectionSettings.change(request, database.newest(call, name)));
    CollectionSettings.warnings(database.newest(call, name).definition(), call::ignores);
    return true;
  }

  /** Returns whether it existed. */
  public boolean delete(QdrantCall call, DeleteCollection request) {
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    try {
      database.changedCatalog(call, services.admin().collections().drop(call.call(), name));
      return true;
    } catch (VecraftException e) {
      if (e.code() == ErrorCode.COLLECTION_NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }

  public UpdateResult createVectorName(QdrantCall call, CreateVectorNameRequest request) {
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    String vector = named(request.getVectorName());
    CollectionConfig.Builder config =
        Echo.config(database.newest(call, name).definition()).toBuilder();
    CollectionParams.Builder params = config.getParamsBuilder();
    JsonOut json = new JsonOut().object().object("vectors").name(VectorSettings.stored(vector));
    if (request.hasDenseConfig()) {
      VectorParams dense = params(request.getDenseConfig());
      VectorSettings.write(dense, json);
      params.setVectorsConfig(VectorSettings.with(params.getVectorsConfig(), vector, dense));
    } else if (request.hasSparseConfig()) {
      SparseVectorParams sparse = params(request.getSparseConfig());
      VectorSettings.write(sparse, json);
      params.getSparseVectorsConfigBuilder().putMap(vector, sparse);
    } else {
      throw Checks.invalid("dense or sparse is needed", "vector_config");
    }
    Echo.keep(config.build(), json.endObject()).endObject();
    return WriteCalls.result(database.alter(call, name, json), request.getWait());
  }

  private static VectorParams params(DenseVectorCreationConfig given) {
    VectorParams.Builder params =
        VectorParams.newBuilder()
            .setSize(given.getSize())
            .setDistanceValue(given.getDistanceValue());
    if (given.hasMultivectorConfig()) {
      params.setMultivectorConfig(given.getMultivectorConfig());
    }
    return (given.hasDatatype() ? params.setDatatypeValue(given.getDatatypeValue()) : params)
        .build();
  }

  private static SparseVectorParams params(SparseVectorCreationConfig given) {
    SparseVectorParams.Builder params = SparseVectorParams.newBuilder();
    if (given.hasDatatype()) {
      params.getIndexBuilder().setDatatypeValue(given.getDatatypeValue());
    }
    return (given.hasModifier() ? params.setModifierValue(given.getModifierValue()) : params)
        .build();
  }

  public UpdateResult deleteVectorName(QdrantCall call, DeleteVectorNameRequest request) {
    String name = database.permitted(call, request.getCollectionName());
    call.within(request.hasTimeout(), request.getTimeout(), database.limits());
    String vector = named(request.getVectorName());
    database.newest(call, name).requireVector(vector);
    JsonOut json =
        new JsonOut().object().object("vectors").name(vector).nothing().endObject().endObject();
    return WriteCalls.result(database.alter(call, name, json), request.getWait());
  }

  private static String named(String vector) {
    if (vector.isEmpty()) {
      throw QdrantErrors.unsupported(
          "vector_name", "only a vector with a name can be added or removed");
    }
    return vector;
  }
}
