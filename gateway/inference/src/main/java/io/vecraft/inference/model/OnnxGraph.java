package io.vecraft.inference.model;

import ai.onnxruntime.NodeInfo;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtLoggingLevel;
import ai.onnxruntime.OrtSession;
import ai.onnxruntime.TensorInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The network of a model in ONNX Runtime. A run uses the calling thread alone: batches in parallel
 * keep the cores busier than the parts of one batch do. Safe for many threads.
 */
final class OnnxGraph implements AutoCloseable {
  private static final String SENTENCES = "sentence_embedding";
  private static final String IDS = "input_ids";
  private static final String MASK = "attention_mask";
  private static final String POSITIONS = "position_ids";
  private static final String TYPES = "token_type_ids";
  private static final String LOGITS = "logits";
  private static final String PAST = "past_key_values";
  private static final String USES_PAST = "use_cache_branch";
  private static final int SMALL_WIDTH = 384;
  private static final Set<String> INPUTS = Set.of(IDS, MASK, POSITIONS, TYPES, USES_PAST);

  private final OrtEnvironment environment =
      OrtEnvironment.getEnvironment(OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL, "vecraft");
  private final OrtSession session;
  private final Optional<String> tokenOutput;
  private final Set<String> outputs;
  private final boolean scoresPairs;

  private final Optional<BertInputs> built;
  private final Optional<DenseHead> head;

  /** The inputs in which a decoder takes the state of earlier tokens. */
  private final Map<String, TensorInfo> past = new HashMap<>();

  static OnnxGraph of(ModelFiles files) {
    if (!files.isBuilt()) {
      return new OnnxGraph(files.weights().getFirst(), Optional.empty(), Optional.empty());
    }
    JsonNode config = Repository.read(files.weights().getFirst());
    Optional<DenseHead> head =
        Optional.of(files.furtherWeights()).filter(some -> !some.isEmpty()).map(DenseHead::new);
    var weights = new Safetensors(files.weights().getLast());
    try {
      Path file = Files.createTempFile("vecraft-model", ".onnx");
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
        new BertGraph(weights, config, files.precision(), new OnnxWriter(out)).write();
        out.flush();
        return new OnnxGraph(
            file, Optional.of(new BertInputs(weights, Encoder.of(config).orElseThrow())), head);
      } finally {
        Files.delete(file);
      }
    } catch (IOException | ModelException e) {
      weights.close();
      throw new ModelException("its network cannot be built: " + e.getMessage());
    }
  }

  private OnnxGraph(Path file, Optional<BertInputs> built, Optional<DenseHead> head) {
    this.head = head;
    this.built = built;
    try (var options = new OrtSession.SessionOptions()) {
      options.setIntraOpNumThreads(1);
      // A plan of the memory is kept for each shape of the input, and texts have all lengths.
      options.setMemoryPatternOptimization(false);
      session = environment.createSession(file.toString(), options);
      tokenOutput =
          session.getOutputInfo().values().stream()
              .filter(
                  output -> output.getInfo() instanceof TensorInfo t && t.getShape().length == 3)
              .map(NodeInfo::getName)
              .filter(name -> !name.equals(LOGITS))
              .findFirst();
      session
          .getInputInfo()
          .forEach((name, input) -> {
            if (name.startsWith(PAST)
                && input.getInfo() instanceof TensorInfo t
                && t.getShape().length == 4) {
              past.put(name, t);
            }
          });
      NodeInfo logits = session.getOutputInfo().get(LOGITS);
      scoresPairs =
          logits != null && logits.getInfo() instanceof TensorInfo t && t.getShape().length <= 2;
    } catch (OrtException e) {
      throw new ModelException(file + " is not an ONNX model that can run: " + e.getMessage());
    }
    Set<String> inputs = Sets.difference(session.getInputNames(), past.keySet());
    outputs = session.getOutputNames();
    if ((built.isEmpty() && (!INPUTS.containsAll(inputs) || !inputs.containsAll(Set.of(IDS, MASK))))
        || !(supports(Pooling.MEAN) || supports(Pooling.MODEL) || scoresPairs)) {
      close();
      throw new ModelException(
          "%s is not a model that embeds texts or reranks them: its inputs are %s, its outputs %s"
              .formatted(file, inputs, outputs));
    }
  }

  boolean supports(Pooling pooling) {
    return pooling == Pooling.MODEL
        ? outputs.contains(SENTENCES) || head.isPresent()
        : tokenOutput.isPresent();
  }

  /**
   * One vector for each sequence of tokens.
   *
   * @param skipped how many of the first tokens the mean and the maximum leave out
   */
  float[][] run(List<long[]> texts, Pooling pooling, int skipped) {
    if (pooling == Pooling.MODEL && head.isPresent()) {
      return Stream.of(run(texts, head.get().pooling(), skipped))
          .map(head.get()::apply)
          .toArray(float[][]::new);
    }
    int width = Math.max(1, texts.stream().mapToInt(ids -> ids.length).max().orElse(0));
    String output = pooling == Pooling.MODEL ? SENTENCES : tokenOutput.orElseThrow();
    Map<String, OnnxTensor> inputs = new HashMap<>();
    try (Arena arena = Arena.ofConfined()) {
      addInputs(inputs, texts, width, new long[texts.size() * width], arena);
      try (OrtSession.Result result = session.run(inputs, Set.of(output))) {
        OnnxTensor tensor = (OnnxTensor) result.get(0);
        long[] shape = tensor.getInfo().getShape();
        int dimension = (int) shape[shape.length - 1];
        FloatBuffer rows = tensor.getFloatBuffer();
        int each = rows.remaining() / texts.size();
        float[][] vectors = new float[texts.size()][];
        for (int i = 0; i < vectors.length; i++) {
          int tokens = Math.max(1, texts.get(i).length);
          int first = pooling.joinsTokens() ? Math.min(skipped, tokens - 1) : 0;
          vectors[i] = pooling.apply(rows, i * each + first * dimension, tokens - first, dimension);
        }
        return vectors;
      }
    } catch (OrtException e) {
      throw new ModelException("ONNX Runtime failed: " + e.getMessage());
    } finally {
      inputs.values().forEach(OnnxTensor::close);
    }
  }

  /** The logit of a cross-encoder. */
  float logit(Tokenizer.Pair pair) {
    if (!scoresPairs) {
      throw new ModelException("it is no cross-encoder: its outputs are " + outputs);
    }
    int width = pair.ids().length;
    Map<String, OnnxTensor> inputs = new HashMap<>();
    try (Arena arena = Arena.ofConfined()) {
      addInputs(inputs, List.of(pair.ids()), width, pair.types(), arena);
      try (OrtSession.Result result = session.run(inputs, Set.of(LOGITS))) {
        FloatBuffer logits = ((OnnxTensor) result.get(0)).getFloatBuffer();
        if (logits.remaining() != 1) {
          throw new ModelException(
              "it has %d labels, and a reranker has one".formatted(logits.remaining()));
        }
        return logits.get();
      }
    } catch (OrtException e) {
      throw new ModelException("ONNX Runtime failed: " + e.getMessage());
    } finally {
      inputs.values().forEach(OnnxTensor::close);
    }
  }

  private void addInputs(
      Map<String, OnnxTensor> inputs, List<long[]> texts, int width, long[] types, Arena arena)
      throws OrtException {
    if (built.isPresent()) {
      inputs.put(
          BertGraph.INPUT,
          OnnxTensor.createTensor(
              environment,
              built.get().of(input(IDS, texts, width), types, arena),
              new long[] {1, width, built.get().width()}));
      if (built.get().heads() > 0) {
        long[] shape = {1, built.get().heads(), width, width};
        inputs.put(
            BertGraph.DISTANCES,
            OnnxTensor.createTensor(environment, built.get().distances(width, arena), shape));
      }
      return;
    }
    for (String name : session.getInputNames()) {
      inputs.put(name, tensor(name, texts, width, types));
    }
  }

  private OnnxTensor tensor(String name, List<long[]> texts, int width, long[] types)
      throws OrtException {
    TensorInfo state = past.get(name);
    if (state != null) {
      long[] shape = {texts.size(), state.getShape()[1], 0, state.getShape()[3]};
      return OnnxTensor.createTensor(environment, ByteBuffer.allocateDirect(0), shape, state.type);
    }
    if (name.equals(USES_PAST)) {
      return OnnxTensor.createTensor(environment, new boolean[] {false});
    }
    LongBuffer values = LongBuffer.wrap(name.equals(TYPES) ? types : input(name, texts, width));
    return OnnxTensor.createTensor(environment, values, new long[] {texts.size(), width});
  }

  /** A decoder takes none either, because its exports differ in the padding that they expect. */
  boolean takesBatches() {
    return built.isEmpty() && past.isEmpty();
  }

  /** Whether it is known to embed a question in a few milliseconds. */
  boolean isSmall() {
    return built.filter(inputs -> inputs.width() <= SMALL_WIDTH).isPresent();
  }

  /** Padding is 0 in every input; the mask hides it, whichever token that is. */
  private static long[] input(String name, List<long[]> texts, int width) {
    long[] values = new long[texts.size() * width];
    for (int row = 0; row < texts.size(); row++) {
      long[] ids = texts.get(row);
      for (int i = 0; i < ids.length; i++) {
        values[row * width + i] =
            switch (name) {
              case IDS -> ids[i];
              case MASK -> 1;
              case POSITIONS -> i;
              default -> 0;
            };
      }
    }
    return values;
  }

  @Override
  public void close() {
    try {
      built.ifPresent(BertInputs::close);
      session.close();
    } catch (OrtException e) {
      throw new IllegalStateException(e);
    }
  }
}
