package io.vecraft.inference.embedding;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import com.google.common.primitives.Floats;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.net.TrustedAuthorities;
import io.vecraft.proto.journal.Reranker;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** Asks a service to score documents. It makes one attempt, because clients repeat searches. */
final class RerankService {
  static final String TEI = "tei";

  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  /** The default of {@code --max-client-batch-size} of text-embeddings-inference. */
  private static final int TEI_TEXTS_MAX = 32;

  private final Reranker settings;
  private final EmbeddingPolicy policy;
  private final URI url;
  private final Optional<SecretRef> key;
  private final boolean tei;

  /** Checks the address and the place of the key. */
  RerankService(Reranker settings, EmbeddingPolicy policy) {
    this.settings = settings;
    this.policy = policy;
    this.url = EmbeddingSettings.Reader.allowedUrl(settings.getUrl(), policy);
    this.key =
        Optional.of(settings.getApiKeyRef())
            .filter(ref -> !ref.isEmpty())
            .map(ref -> SecretRef.parse(ref, policy.keyDirectory()));
    this.tei = settings.getProvider().equals(TEI);
  }

  float[] score(HttpClient client, String query, List<String> documents, Deadline deadline) {
    // The others get one call: some of their models compare the documents with each other.
    return Floats.concat(
        Lists.partition(documents, tei ? TEI_TEXTS_MAX : documents.size()).stream()
            .map(some -> call(client, query, some, deadline))
            .toArray(float[][]::new));
  }

  /** Cohere and Jina cut a long document by themselves; the others refuse it unless asked to. */
  private ObjectNode body(String query, List<String> documents) {
    ObjectNode body = MAPPER.createObjectNode().put("query", query);
    documents.forEach(body.putArray(tei ? "texts" : "documents")::add);
    return switch (settings.getProvider()) {
      case TEI -> body.put("truncate", true);
      case "vllm" -> body.put("model", settings.getModel()).put("truncate_prompt_tokens", -1);
      default -> body.put("model", settings.getModel());
    };
  }

  /** Divides the documents if the service refuses so many. */
  private float[] call(HttpClient client, String query, List<String> documents, Deadline deadline) {
    long timeout = Math.min(policy.callTimeout().toNanos(), deadline.remainingNanos());
    try {
      HttpResponse<byte[]> answer =
          ServiceHttp.post(
              client, url, key, MAPPER.writeValueAsBytes(body(query, documents)), timeout);
      int count = documents.size();
      if (answer.statusCode() == 200) {
        return scores(MAPPER.readTree(answer.body()), count);
      }
      var refusal = ServiceRefusal.of(answer);
      if (count == 1 || !refusal.mayBeTooMuch()) {
        throw failure("answers with " + refusal).withPause(refusal.pauseMs());
      }
      return Floats.concat(
          call(client, query, documents.subList(0, count / 2), deadline),
          call(client, query, documents.subList(count / 2, count), deadline));
    } catch (JsonProcessingException e) {
      throw failure("does not answer with JSON");
    } catch (IOException e) {
      throw failure(
          TrustedAuthorities.refusal(e)
              .map(reason -> "answers, but " + reason)
              .orElse("does not answer: " + e.getClass().getSimpleName()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure("was not awaited, because the server is stopping");
    }
  }

  private float[] scores(JsonNode answer, int count) {
    JsonNode results =
        answer.isArray() ? answer : answer.path(answer.has("data") ? "data" : "results");
    if (!results.isArray() || results.size() != count) {
      throw failure(
          "answers with %d scores for %d documents"
              .formatted(results.isArray() ? results.size() : 0, count));
    }
    float[] scores = new float[count];
    var seen = new HashSet<Integer>();
    for (JsonNode result : results) {
      int index = result.path("index").asInt(-1);
      JsonNode score = result.path(result.has("relevance_score") ? "relevance_score" : "score");
      if (index < 0 || index >= count || !seen.add(index) || !score.isNumber()) {
        throw failure("does not answer with one index and score for each document");
      }
      scores[index] = score.floatValue();
    }
    return scores;
  }

  private VecraftException failure(String what) {
    return new VecraftException(
        ErrorCode.RERANK_UNAVAILABLE, "the service at " + url.getAuthority() + " " + what);
  }
}
