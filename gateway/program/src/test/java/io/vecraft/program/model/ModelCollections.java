package io.vecraft.program.model;

import io.vecraft.common.Deadline;
import io.vecraft.edge.limits.Limits;
import io.vecraft.inference.embedding.EmbeddingProvider.Embedded;
import io.vecraft.inference.embedding.EmbeddingProvider.Purpose;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.inference.embedding.EmbeddingProviders.Completed;
import io.vecraft.inference.model.EmbeddingWork;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The part of one run of a server that defines collections with models, and embeds their texts. */
final class ModelCollections implements AutoCloseable {
  private final LocalModels models;
  private final EmbeddingProviders providers;

  /** Starts with these values of {@code --model}. */
  ModelCollections(Map<String, String> environment, Object... allowed) {
    List<ModelSource> sources = Stream.of(allowed).map(a -> ModelSource.parse("" + a)).toList();
    models = new LocalModels(sources, Optional.empty(), 1, environment);
    providers =
        new EmbeddingProviders(
            Limits.defaults().embeddingPolicy(List.of(), Optional.empty()), models);
  }

  /** The further settings begin with a comma, and may have single quotation marks. */
  Completed create(Object model, String more) {
    return create(request(model, more), Optional.empty());
  }

  Completed create(String request, Optional<String> present) {
    return providers.complete(request, present.orElse(""), Deadline.afterMillis(60_000));
  }

  static String request(Object model, String more) {
    return "{'provider':'onnx','model':'%s'%s}".formatted(model, more).replace('\'', '"');
  }

  Embedded embed(String definition, Purpose purpose, String text) {
    return providers
        .provider(definition)
        .orElseThrow()
        .embed(List.of(text), purpose, new EmbeddingWork(1), Deadline.afterMillis(60_000));
  }

  float[] vector(String definition, String text) {
    return embed(definition, Purpose.DOCUMENT, text).vectors()[0];
  }

  @Override
  public void close() {
    models.close();
  }
}
