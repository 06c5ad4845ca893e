package io.vecraft.edge.admin;

import static io.vecraft.coordinator.admin.EmbeddingRules.SERVING;
import static io.vecraft.coordinator.admin.EmbeddingRules.STANDBY;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.admin.EmbeddingRules;
import io.vecraft.coordinator.admin.FillTarget;
import io.vecraft.coordinator.read.CollectionDescription;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.edge.search.Queries;
import io.vecraft.edge.text.FillProgresses;
import io.vecraft.edge.text.StoredTexts;
import io.vecraft.inference.embedding.EmbeddingProvider;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.inference.embedding.PassageSettings;
import io.vecraft.inference.model.EmbeddingWork;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.Standby;
import io.vecraft.journal.catalog.CatalogSource;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.EmbeddingColumn;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.StandbyEmbedding;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.PassageTexts;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.rpc.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Completes and tries the embeddings in a change of a collection, before {@link EmbeddingRules}
 * applies them. Calls block. Safe for concurrent use.
 */
public final class EmbeddingChanges {
  private static final int SAMPLE = 8;
  private static final String PASSAGES = "passages";

  private final EmbeddingProviders providers;
  private final CatalogSource catalogs;
  private final CollectionAdmin admin;
  private final Optional<FillProgresses> progresses;
  private final Limits limits;

  public EmbeddingChanges(
      EmbeddingProviders providers,
      CatalogSource catalogs,
      CollectionAdmin admin,
      Optional<MetaStore> store,
      Limits limits) {
    this.providers = providers;
    this.catalogs = catalogs;
    this.admin = admin;
    this.progresses = store.map(FillProgresses::new);
    this.limits = limits;
  }

  /**
   * The change with whole settings.
   *
   * @param warnings gets those about the settings of a new model
   */
  CollectionAdmin.Alteration complete(
      Call call, String name, CollectionAdmin.Alteration asked, List<Warning> warnings) {
    CollectionDefinition.Builder values = asked.values().toBuilder();
    boolean ofServing = !values.getEmbeddingJson().isEmpty();
    if (!ofServing && !values.hasStandby()) {
      return asked;
    }
    String field = ofServing ? SERVING : STANDBY;
    if (ofServing && asked.fields().contains(CollectionParams.STANDBY)) {
      throw Checks.invalid("embedding and standby_embedding change in separate requests", STANDBY);
    }
    CollectionState collection = catalogs.refresh().requireCollection(name);
    String owner = collection.getDefinition().getOwner();
    if (!owner.isEmpty() && !call.owner().equals(Optional.of(owner))) {
      return asked; // It is refused, so no text is sent anywhere for it.
    }
    if (!Embedding.isComputed(collection.getDefinition())) {
      if (collection.getDefinition().getDimension() > 0) {
        throw Checks.invalid(
            "%s cannot be changed, because collection %s was created without an embedding, for vectors of your own"
                .formatted(field, name),
            field);
      }
      if (ofServing) {
        throw Checks.invalid(
            "embedding cannot be changed in place: prepare the first model of collection %s as standby_embedding, then switch to it"
                .formatted(name),
            field);
      }
    }
    try {
      if (ofServing) {
        values.setEmbeddingJson(serving(collection, values.getEmbeddingJson(), call.deadline()));
      } else {
        values.setStandby(
            standby(collection, values.getStandby().getJson(), warnings, call.deadline()));
      }
    } catch (VecraftException e) {
      throw e.field().filter(own -> !own.matches("text|embedding")).isPresent()
          ? e.under(field)
          : e.about(field);
    }
    return new CollectionAdmin.Alteration(values.build(), asked.fields());
  }

  private String serving(CollectionState collection, String asked, Deadline deadline) {
    CollectionDefinition definition = collection.getDefinition();
    Embedding serving = Embedding.serving(definition);
    String json = over(serving.json(), asked);
    if (!EmbeddingRules.areEqual(json, definition.getStandby().getJson())) {
      tryAddress(collection, serving, json, deadline);
    }
    return json;
  }

  private StandbyEmbedding standby(
      CollectionState collection, String asked, List<Warning> warnings, Deadline deadline) {
    CollectionDefinition definition = collection.getDefinition();
    Embedding base = Standby.of(definition).orElseGet(() -> Embedding.serving(definition));
    // The same local model keeps its stored settings, but passages are only had by naming them.
    // A resource inherits nothing: its operator would remove a standby with the former name again.
    EmbeddingProviders.Completed completed =
        providers.complete(
            over(base.json(), asked),
            definition.getOwner().isEmpty() && !base.json().isEmpty()
                ? EmbeddingRules.settings(base.json()).without(PASSAGES).toString()
                : "",
            deadline);
    String json = completed.json();
    warnings.addAll(completed.warnings());
    int dimension = providers.validate(json);
    limits.check(Limit.DIMENSION, dimension, "dimension");
    if (definition.hasStandby()) {
      tryAddress(collection, base, json, deadline);
      var target = new FillTarget(collection, base);
      progresses
          .filter(all -> all.of(target).filter(one -> one.getBlocked()).isPresent())
          .ifPresent(all -> all.remove(FillProgresses.key(target)));
    } else {
      // From now on every write needs this provider.
      var _ = embed(json, List.of(), deadline);
    }
    // The resource that owns a collection declares its metric.
    String metric =
        completed
            .metric()
            .filter(_ -> definition.getOwner().isEmpty())
            .orElse(Embedding.serving(definition).column().getMetric());
    return StandbyEmbedding.newBuilder()
        .setJson(json)
        .setColumn(
            EmbeddingColumn.newBuilder()
                .setDimension(dimension)
                .setMetric(metric)
                .setPassages(PassageSettings.in(json).isPresent()))
        .build();
  }

  /** Settings without a provider are changes of the present ones, in which null removes one. */
  private static String over(String present, String asked) {
    ObjectNode given = EmbeddingRules.settings(asked);
    return (given.has("provider")
            ? given
            : EmbeddingRules.settings(present).<ObjectNode>setAll(given))
        .removeNulls()
        .toString();
  }

  /** A service at another address, or with another key, must give the vectors that are stored. */
  private void tryAddress(
      CollectionState collection, Embedding present, String json, Deadline deadline) {
    if (EmbeddingRules.areEqual(json, present.json())
        || !EmbeddingRules.haveOneModel(json, present.json())) {
      return;
    }
    providers.validate(json);
    List<StoredTexts.Pair> pairs =
        admin.standby().sample(collection, present, SAMPLE, deadline).stream()
            .flatMap(record -> firstPassage(record, present).stream())
            .toList();
    float[][] made = embed(json, pairs.stream().map(StoredTexts.Pair::text).toList(), deadline);
    if (!pairs.isEmpty()
        && IntStream.range(0, pairs.size())
            .noneMatch(i -> StoredTexts.same(pairs.get(i).vector(), made[i]))) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "the service gives other vectors than the stored ones for all %d texts that were tried, so it runs another model: prepare it as a new standby_embedding"
              .formatted(pairs.size()));
    }
  }

  private static Optional<StoredTexts.Pair> firstPassage(RecordView record, Embedding embedding) {
    NamedVector value =
        NamedVectors.find(record.vectors(), embedding.name())
            .orElseGet(() -> Queries.dense(record.vector()));
    return StoredTexts.textIn(record.metadata())
        .map(text ->
            value.getPassagesCount() > 1
                ? Iterables.getFirst(PassageTexts.of(text, value.getPassagesList()), text)
                : text)
        .map(text ->
            new StoredTexts.Pair(
                record.id(), text, WireBytes.floats(Embedding.firstVector(value))));
  }

  /** Without texts it only shows that the provider answers. */
  private float[][] embed(String json, List<String> texts, Deadline deadline) {
    List<String> some = texts.isEmpty() ? List.of("test") : texts;
    return providers
        .provider(json)
        .orElseThrow()
        .embed(some, EmbeddingProvider.Purpose.DOCUMENT, new EmbeddingWork(some.size()), deadline)
        .vectors();
  }

  /** Of the two embeddings of a collection, lets the one serve that a repeated creation names. */
  static CollectionDefinition namedBy(String asked, CollectionDefinition present) {
    boolean namesStandby =
        present.hasStandby()
            && !fits(asked, present.getEmbeddingJson())
            && fits(asked, present.getStandby().getJson());
    return Standby.described(namesStandby ? Standby.exchanged(present) : present);
  }

  private static boolean fits(String asked, String stored) {
    ObjectNode settings = EmbeddingRules.settings(stored);
    return EmbeddingRules.settings(asked)
        .propertyStream()
        .allMatch(one ->
            one.getKey().equals(PASSAGES)
                || ModelSource.chosenFor(one.getValue().asText())
                    .filter(source -> source.name().equals(settings.path(one.getKey()).asText()))
                    .isPresent()
                || one.getValue().equals(settings.get(one.getKey())));
  }

  /** A caller who may read only a part of the records is shown no shards, and no progress. */
  CollectionDescription withProgress(CollectionDescription counted) {
    CollectionDescription is = withPendingError(counted);
    CollectionDefinition definition = is.state().getDefinition();
    if (!definition.hasStandby() || definition.getStandby().getReady() || is.shards().isEmpty()) {
      return is;
    }
    CollectionState.Builder state = is.state().toBuilder();
    progresses
        .flatMap(all -> all.of(FillTarget.of(is.state()).getLast()))
        .ifPresent(state.getDefinitionBuilder().getStandbyBuilder()::setProgress);
    return new CollectionDescription(state.build(), is.records(), is.shards(), is.warnings());
  }

  /** The error may name a record of another tenant. */
  private CollectionDescription withPendingError(CollectionDescription is) {
    return progresses
        .filter(_ -> is.pending().hasMissing())
        .flatMap(all -> all.of(FillTarget.of(is.state()).getFirst()))
        .filter(progress -> !progress.getError().isEmpty())
        .map(progress ->
            is.withPending(
                is.pending().toBuilder()
                    .setBlocked(progress.getBlocked())
                    .setError(
                        is.shards().isEmpty()
                            ? "a text could not be embedded; the description of the whole collection has the cause"
                            : progress.getError())
                    .build()))
        .orElse(is);
  }
}
