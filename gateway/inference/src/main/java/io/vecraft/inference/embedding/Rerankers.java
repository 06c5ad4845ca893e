package io.vecraft.inference.embedding;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.inference.embedding.EmbeddingSettings.Reader;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.proto.journal.Reranker;
import java.net.http.HttpClient;
import java.util.List;
import java.util.function.Supplier;

/** Scores documents for a query, with the reranker of a definition. Safe for many threads. */
public final class Rerankers {
  /** The most hits of one search that are reranked. */
  public static final int HITS_MAX = 200;

  private final EmbeddingPolicy policy;
  private final LocalModels models;
  private final Supplier<HttpClient> client;

  Rerankers(EmbeddingPolicy policy, LocalModels models, Supplier<HttpClient> client) {
    this.policy = policy;
    this.models = models;
    this.client = client;
  }

  /** Refuses settings that this server cannot use. It loads a local model, and calls no service. */
  public void check(Reranker settings, Deadline deadline) {
    try {
      if (settings.getProvider().isEmpty()) {
        throw Reader.invalid("provider", "is needed");
      }
      if (settings.getModel().isEmpty() && !settings.getProvider().equals(RerankService.TEI)) {
        throw Reader.invalid("model", "is needed");
      }
      if (!isLocal(settings)) {
        var unused = new RerankService(settings, policy);
      } else if (!settings.getUrl().isEmpty() || !settings.getApiKeyRef().isEmpty()) {
        throw Reader.invalid("provider", "onnx calls no service: omit url and api_key_ref");
      } else {
        models.get(settings.getModel(), deadline).score("a", List.of("a"), deadline);
      }
    } catch (VecraftException e) {
      throw e.about("reranker." + e.field().orElse("model"));
    }
  }

  /**
   * One score for each document; larger is better. Blocks.
   *
   * @throws VecraftException {@code rerank_unavailable}; {@code limit_exceeded} for a long query
   */
  public float[] score(Reranker settings, String query, List<String> documents, Deadline deadline) {
    if (documents.isEmpty()) {
      return new float[0];
    }
    float[] scores;
    try {
      scores =
          isLocal(settings)
              ? models.inUse(settings.getModel(), deadline).score(query, documents, deadline)
              : new RerankService(settings, policy)
                  .score(client.get(), query, documents, LocalModels.answerBy(deadline));
    } catch (VecraftException e) {
      throw e.code() == ErrorCode.LIMIT_EXCEEDED
          ? e
          : unavailable(e.reason()).withPause(e.pauseMs());
    }
    for (float score : scores) {
      if (!Float.isFinite(score)) {
        throw unavailable("a score is not finite");
      }
    }
    return scores;
  }

  private static boolean isLocal(Reranker settings) {
    return settings.getProvider().equals(OnnxSettings.PROVIDER);
  }

  private static VecraftException unavailable(String reason) {
    return new VecraftException(ErrorCode.RERANK_UNAVAILABLE, "the reranker failed: " + reason);
  }
}
