package io.vecraft.inference.model;

import io.vecraft.common.Deadline;
import io.vecraft.common.Threads;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A loaded model, which embeds or reranks texts as sentence-transformers does. Safe for many
 * threads.
 */
public final class SentenceModel {
  /** Tokens of a batch, with its padding. Larger batches leave the cache of a core. */
  private static final int BATCH_TOKENS = 512;

  private static final int QUESTION_CHARS = 256;
  private static final int TEXTS_PER_TOKENIZER_TASK = 16;

  private final String name;
  private final ModelFiles files;
  private final ModelThreads threads;
  private final Fingerprint fingerprint;
  private final Tokenizer tokenizer;
  private final OnnxGraph graph;
  private volatile ModelFiles.Settings settings;

  /** Closing takes it for writing, because the tokenizer and the graph have native memory. */
  private final ReadWriteLock use = new ReentrantReadWriteLock();

  /** Guarded by {@link #use}. */
  private boolean closed;

  SentenceModel(String name, ModelFiles files, Fingerprint fingerprint, ModelThreads threads) {
    this.name = name;
    this.files = files;
    this.threads = threads;
    this.fingerprint = fingerprint;
    this.settings = files.settings();
    // The first answer of a script waits for both, so they are loaded side by side.
    var reading =
        CompletableFuture.supplyAsync(
            () -> new Tokenizer(files.tokenizer()),
            task -> Threads.startOnPlatform("tokenizer-load", task));
    try {
      this.graph = OnnxGraph.of(files);
    } catch (ModelException e) {
      loaded(reading).close();
      throw e;
    }
    try {
      this.tokenizer = loaded(reading);
    } catch (ModelException e) {
      graph.close();
      throw e;
    }
  }

  private static Tokenizer loaded(CompletableFuture<Tokenizer> reading) {
    try {
      return reading.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ModelException cause ? cause : e;
    }
  }

  /** As a definition stores it. */
  public Precision precision() {
    return files.precision();
  }

  /** Whether the server has built its network from safetensors. */
  public boolean isBuilt() {
    return files.isBuilt();
  }

  /** Identifies the weights and the tokenizer. */
  public String digest() {
    return fingerprint.digest();
  }

  /** Whether a definition's digest is of these files; an earlier release's may cover fewer. */
  public boolean matches(String digest) {
    return fingerprint.matches(digest);
  }

  /** The names of the files that such a digest leaves out. */
  public List<String> furtherWeights() {
    return files.furtherWeights().stream().map(file -> "" + file.getFileName()).toList();
  }

  boolean isOf(Fingerprint other) {
    return fingerprint.equals(other);
  }

  /** Whether it still has the weights of its digest. */
  boolean isIntact() {
    return !fingerprint.isOverwritten();
  }

  /** Takes the settings as they were read again. */
  void configure(ModelFiles.Settings read) {
    settings = read;
  }

  public ModelConfig config() {
    return settings.config();
  }

  /** The files of settings that it may have, although neither the cache nor the hub gave them. */
  public List<String> unconfirmedFiles() {
    return settings.unconfirmed();
  }

  /**
   * This model, unless a failure of the hub has left its settings unknown.
   *
   * @param ownPooling whether the caller sets the pooling, which stands in for an original that is
   *     out of reach for good
   */
  public SentenceModel withKnownSettings(boolean ownPooling) {
    Optional<ModelFiles.Doubt> doubt = settings.doubt();
    if (doubt.isEmpty()) {
      return this;
    }
    ModelException cause = doubt.get().cause();
    if (!doubt.get().ofOriginal() || cause.isTemporary()) {
      throw LocalModels.error(name, cause);
    }
    if (ownPooling) {
      return this;
    }
    throw LocalModels.error(
        name, cause.saying(cause.reason() + "; or set embedding.pooling and the other settings"));
  }

  /** The commit of Hugging Face; empty for a folder. */
  public Optional<String> revision() {
    return files.commit();
  }

  /** Whether neither the files nor the graph say how to pool, so that the mean is a guess. */
  public boolean isPoolingGuessed() {
    return config().origin() == ModelConfig.Origin.GUESS && !supports(Pooling.MODEL);
  }

  /** The options of a definition that names none. */
  public ModelOptions defaults() {
    ModelConfig config = config();
    boolean byGraph =
        config.origin() == ModelConfig.Origin.GUESS || !supports(config.options().pooling());
    return byGraph && supports(Pooling.MODEL)
        ? config.options().with(Pooling.MODEL)
        : config.options();
  }

  public boolean supports(Pooling pooling) {
    return graph.supports(pooling);
  }

  /** The smallest limit that leaves room for a token of the text. */
  public int tokensMin() {
    return tokenizer.specialTokens() + 1;
  }

  /** The longest input that the model can take. */
  public int tokensMax() {
    return config().tokensMax();
  }

  /**
   * The result for some texts.
   *
   * @param cut the positions of the texts that have too many tokens
   */
  public record Vectors(float[][] vectors, List<Integer> cut) {}

  /** Embeds texts in one attempt. Blocks. */
  public Vectors embed(List<String> texts, ModelOptions options, boolean query, Deadline deadline) {
    return embed(texts, options, query, new EmbeddingWork(texts.size()), deadline);
  }

  /**
   * Embeds texts. Those of similar length share a batch, which saves the work on padding. Blocks.
   *
   * @param query whether they are queries, not documents
   * @throws io.vecraft.common.error.VecraftException {@code embedding_unavailable} shortly before
   *     the deadline; a call with the same work then continues with the texts that are left
   */
  public Vectors embed(
      List<String> texts,
      ModelOptions options,
      boolean query,
      EmbeddingWork work,
      Deadline deadline) {
    ModelThreads.Turn turn = threads.turn(query, work, LocalModels.answerBy(deadline));
    String prefix = query ? options.queryPrefix() : options.documentPrefix();
    var tokens = new Tokenizer.Tokens[texts.size()];
    long batchesBefore = threads.batches().get();
    try {
      // For a question, the change of threads would take longer than the work.
      boolean isQuestion =
          query && texts.size() == 1 && texts.getFirst().length() <= QUESTION_CHARS;
      List<Runnable> tokenizing = tokenizing(texts, prefix, options, tokens);
      if (isQuestion) {
        tokenizing.removeFirst().run();
        if (graph.isSmall()) {
          run(List.of(0), tokens, prefix, options, work);
        }
      }
      if (turn.run(tokenizing)
          && turn.run(
              batches(work.open(), tokens, options).stream()
                  .<Runnable>map(batch ->
                      () -> {
                        run(batch, tokens, prefix, options, work);
                        threads.batches().addAndGet(query ? 0 : 1);
                      })
                  .toList())) {
        return new Vectors(
            work.vectors(),
            IntStream.range(0, tokens.length).filter(i -> tokens[i].cut()).boxed().toList());
      }
    } catch (ModelException e) {
      throw LocalModels.error(name, e);
    }
    VecraftException late = LocalModels.error(name, ModelException.temporary(work.lateMessage()));
    // Documents keep their place, so the work of those before them is progress too.
    throw !query && threads.batches().get() > batchesBefore ? late.withProgress() : late;
  }

  /** The tokens of a document, with its prefix and the special ones. */
  public int tokensOf(String text, ModelOptions options) {
    try {
      return whileOpen(
          () -> tokenizer.ids(cleaned(options.documentPrefix() + text, options)).length);
    } catch (ModelException e) {
      throw LocalModels.error(name, e);
    }
  }

  private List<Runnable> tokenizing(
      List<String> texts, String prefix, ModelOptions options, Tokenizer.Tokens[] into) {
    var parts = new ArrayList<Runnable>();
    for (int start = 0; start < into.length; start += TEXTS_PER_TOKENIZER_TASK) {
      int from = start;
      parts.add(() -> {
        for (int i = from; i < Math.min(into.length, from + TEXTS_PER_TOKENIZER_TASK); i++) {
          String text = cleaned(prefix + texts.get(i), options);
          into[i] =
              whileOpen(
                  () -> tokenizer.encode(text, options.maxTokens(), options.rare().keepEnd()));
        }
      });
    }
    return parts;
  }

  private String cleaned(String text, ModelOptions options) {
    boolean lowerCase = files.lowerCase() || options.rare().lowerCase();
    return lowerCase ? text.strip().toLowerCase(Locale.ROOT) : text.strip();
  }

  /** The positions of the texts of each batch, the longest texts first. */
  private List<List<Integer>> batches(
      List<Integer> open, Tokenizer.Tokens[] tokens, ModelOptions options) {
    // Padding follows a text here, so a graph that expects it before the text gets none.
    int fifthsMin = options.pooling() == Pooling.MODEL && config().padsLeft() ? 5 : 4;
    List<Integer> order =
        open.stream().sorted(Comparator.comparingInt(i -> -tokens[i].ids().length)).toList();
    var batches = new ArrayList<List<Integer>>();
    for (int from = 0; from < order.size(); ) {
      int width = Math.max(1, tokens[order.get(from)].ids().length);
      int most =
          graph.takesBatches() && !files.scalesByBatch()
              ? Math.min(order.size(), from + BATCH_TOKENS / width)
              : from;
      int to = from + 1;
      // A much shorter text would be mostly padding.
      while (to < most && 5 * tokens[order.get(to)].ids().length >= fifthsMin * width) {
        to++;
      }
      batches.add(order.subList(from, to));
      from = to;
    }
    return batches;
  }

  private void run(
      List<Integer> batch,
      Tokenizer.Tokens[] tokens,
      String prefix,
      ModelOptions options,
      EmbeddingWork into) {
    // An earlier attempt may have finished the batch that it had begun.
    if (batch.stream().noneMatch(into::isOpen)) {
      return;
    }
    List<long[]> ids = batch.stream().map(i -> tokens[i].ids()).toList();
    int skipped =
        options.rare().skipPrefix()
            ? whileOpen(() -> tokenizer.tokensOf(cleaned(prefix, options)))
            : 0;
    requireIntact();
    float[][] made = whileOpen(() -> graph.run(ids, options.pooling(), skipped));
    requireIntact();
    int kept = options.rare().truncateDim();
    for (int i = 0; i < made.length; i++) {
      float[] vector = options.normalize() ? normalized(made[i]) : made[i];
      into.set(batch.get(i), kept > 0 ? Arrays.copyOf(vector, kept) : vector);
    }
  }

  /** The score of each document for a query by a cross-encoder, from 0 to 1. Blocks. */
  public float[] score(String query, List<String> documents, Deadline deadline) {
    float[] scores = new float[documents.size()];
    List<Runnable> pairs =
        IntStream.range(0, scores.length)
            .<Runnable>mapToObj(i -> () -> scores[i] = score(query, documents.get(i)))
            .toList();
    // The query is never cut, so it has to leave room for the document.
    int queryTokensMax = tokensMax() * 3 / 4;
    try {
      if (whileOpen(() -> tokenizer.encode(query, queryTokensMax, false)).cut()) {
        throw new VecraftException(
            ErrorCode.LIMIT_EXCEEDED,
            "model %s reranks for queries of up to %d tokens".formatted(name, queryTokensMax));
      }
      // As a small write it comes before imports, and delays the embedding of no query.
      if (!threads.turn(false, new EmbeddingWork(1), LocalModels.answerBy(deadline)).run(pairs)) {
        throw ModelException.temporary("the time ran out; rerank fewer hits, or raise the timeout");
      }
      requireIntact();
      return scores;
    } catch (ModelException e) {
      throw LocalModels.error(name, e);
    }
  }

  private float score(String query, String document) {
    requireIntact();
    float logit =
        whileOpen(
            () -> graph.logit(tokenizer.encodePair(query.strip(), document.strip(), tokensMax())));
    return (float) (1 / (1 + Math.exp(-logit)));
  }

  private void requireIntact() {
    if (!isIntact()) {
      throw changed();
    }
  }

  private <T> T whileOpen(Supplier<T> work) {
    use.readLock().lock();
    try {
      if (closed) {
        throw changed();
      }
      return work.get();
    } finally {
      use.readLock().unlock();
    }
  }

  private static ModelException changed() {
    return ModelException.temporary("its files have changed during the request: try again");
  }

  private static float[] normalized(float[] vector) {
    double squares = 0;
    for (float value : vector) {
      squares += (double) value * value;
    }
    for (int i = 0; squares > 0 && i < vector.length; i++) {
      vector[i] = (float) (vector[i] / Math.sqrt(squares));
    }
    return vector;
  }

  /** Waits for the batches that have begun; later ones fail. */
  void close() {
    use.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        graph.close();
        tokenizer.close();
      }
    } finally {
      use.writeLock().unlock();
    }
  }
}
