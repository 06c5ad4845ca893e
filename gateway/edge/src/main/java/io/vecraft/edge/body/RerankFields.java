package io.vecraft.edge.body;

import com.google.protobuf.Message;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.inference.embedding.Rerankers;
import io.vecraft.proto.journal.Reranker;
import io.vecraft.proto.query.Rerank;
import java.util.Optional;

/** The reranker of a collection, and the option of a search that asks for it. */
public final class RerankFields {
  private static final int CHARS_MAX = 2_048;

  private static final Type<String> SETTING =
      Type.ofText(
          Schemas.text(CHARS_MAX),
          (text, checks, path) -> {
            if (text.isBlank() || text.length() > CHARS_MAX) {
              throw Checks.invalid("1 to " + CHARS_MAX + " characters are needed", path);
            }
            return text;
          });

  private static final Type<Integer> HITS = Types.whole(1, Rerankers.HITS_MAX);

  public static final Table<Reranker.Builder> SETTINGS =
      new Table<Reranker.Builder>("Reranker")
          .field(
              "provider",
              Types.choice("onnx", "service", "vllm", "tei"),
              Reranker.Builder::setProvider,
              "A local cross-encoder; a service with the API of Cohere and Jina; vLLM; text-embeddings-inference")
          .needsByLaterCheck("provider")
          .field(
              "model",
              SETTING,
              Reranker.Builder::setModel,
              "One that --model allows, or its name at the service; tei needs none")
          .field(
              "url",
              SETTING,
              Reranker.Builder::setUrl,
              "The whole address of the service's route, which --embedding-url must allow")
          .field(
              "api_key_ref",
              SETTING,
              Reranker.Builder::setApiKeyRef,
              "Where the service's key is: env:NAME or file:/path");

  /** Empty for {@code null}, which asks for none. */
  static final Type<Optional<Reranker>> RERANKER =
      Type.<Optional<Reranker>>of(
              Shapes.anyForm(Schemas.ref(SETTINGS), Schemas.of("type", "null")),
              (in, bodies) ->
                  in.isNull()
                      ? Optional.empty()
                      : Optional.of(SETTINGS.read(in, bodies, Reranker.newBuilder()).build()))
          .inMessages(
              Message.class,
              (given, checks, path) ->
                  Optional.of(
                      MessageFields.read(SETTINGS, given, checks, path, Reranker.newBuilder())
                          .build()));

  /** Empty for {@code false}. */
  static final Type<Optional<Rerank>> OPTION =
      Type.of(Shapes.anyForm(Types.BOOL.schema(), HITS.schema()), RerankFields::option);

  private RerankFields() {}

  private static Optional<Rerank> option(JsonIn in, Bodies bodies) {
    if (in.isNumber()) {
      return Optional.of(Rerank.newBuilder().setHits(HITS.json().read(in, bodies)).build());
    }
    return in.bool() ? Optional.of(Rerank.getDefaultInstance()) : Optional.empty();
  }
}
