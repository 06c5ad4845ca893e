package io.vecraft.inference.embedding;

import io.vecraft.common.Deadline;
import io.vecraft.index.text.PassageSplitter;
import io.vecraft.inference.model.EmbeddingWork;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.SentenceModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Embeds with a local model. The model is needed only for texts, so a collection serves vectors on
 * a server that lacks it.
 */
record OnnxEmbeddingProvider(OnnxSettings settings, LocalModels models)
    implements EmbeddingProvider {

  @Override
  public int dimension() {
    return settings.dimension();
  }

  /** A few texts show vectors of another model, and cost little of what own vectors save. */
  @Override
  public int comparedMax(int given) {
    return 4;
  }

  @Override
  public PassageSplitter splitter(int tokens, Deadline deadline) {
    SentenceModel model = models.get(settings.defined(), deadline);
    int most = settings.options().maxTokens();
    return new PassageSplitter(
        text -> model.tokensOf(text, settings.options()), Math.min(tokens, most), most);
  }

  @Override
  public boolean mayWait(Purpose purpose) {
    return purpose == Purpose.DOCUMENT;
  }

  @Override
  public float[][] embed(List<String> texts, Deadline deadline) {
    return embed(texts, Purpose.DOCUMENT, new EmbeddingWork(texts.size()), deadline).vectors();
  }

  @Override
  public Embedded embed(
      List<String> texts, Purpose purpose, EmbeddingWork work, Deadline deadline) {
    SentenceModel model = models.get(settings.defined(), deadline);
    boolean query = purpose == Purpose.QUERY;
    SentenceModel.Vectors made = model.embed(texts, settings.options(), query, work, deadline);
    var found = new OnnxWarnings(settings, model);
    var warnings = new ArrayList<>(found.differences());
    texts.stream()
        .findFirst()
        .flatMap(text -> found.missingPrefix(query, text))
        .ifPresent(warnings::add);
    return new Embedded(
        made.vectors(),
        made.cut().isEmpty() ? Optional.empty() : Cut.of(made.cut(), cutMessage(query)),
        warnings);
  }

  private String cutMessage(boolean query) {
    return "model %s reads %d tokens, so the vector of a longer %s stands for its %s%s"
        .formatted(
            settings.model(),
            settings.options().maxTokens(),
            query ? "query" : "text",
            settings.options().rare().keepEnd() ? "end" : "beginning",
            query
                ? ""
                : "; the text is stored whole. An embedding with \"passages\": true finds all of it");
  }
}
