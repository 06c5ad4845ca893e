package io.vecraft.program.parity;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.client.RetryPolicy;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.cli.CommandLines;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Holds the other forms of the API against the field tables. The Python client's test_parity.py
 * does the same with the same list of intended differences.
 */
class ParityTest {
  private static final Path DIFFERENCES = Path.of("../api-differences.txt");
  private static final Path COLLECTIONS =
      Path.of("../../charts/vecraft-operator/crds/collections.vecraft.io-v1.yml");
  private static final Tables TABLES = new Tables();

  /** The bodies whose messages have other names. */
  private static final Map<String, String> MESSAGES =
      Map.ofEntries(
          Map.entry("CollectionRequest", "CreateCollectionRequest"),
          Map.entry("CollectionChange", "AlterCollectionRequest"),
          Map.entry("DeleteRequest", "DeleteManyRequest"),
          Map.entry("PatchOneRequest", "PatchRequest"),
          Map.entry("OperationRequest", "GetOperationRequest"),
          Map.entry("SwapRequest", "SwapCollectionsRequest"),
          Map.entry("SnapshotRequest", "CreateSnapshotRequest"),
          Map.entry("KeyRequest", "CreateKeyRequest"),
          Map.entry("TokenRequest", "CreateTokenRequest"),
          Map.entry("RoleRequest", "CustomRole"),
          Map.entry("IdentityRequest", "PutIdentityRequest"),
          Map.entry("PasswordRequest", "SetPasswordRequest"));

  @Test
  void theJavaClientSendsEveryField() throws Exception {
    try (Recorder server = new Recorder(TABLES);
        VecraftClient client =
            VecraftClient.builder().endpoint(server.endpoint()).retries(RetryPolicy.NONE).build()) {
      JavaCalls.makeAll(client);
      check("java", server.sent(), body -> true);
    }
  }

  @Test
  void theCommandLineSendsEveryFieldOfSearchesAndCollections() throws IOException {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    CommandLine program = CommandLines.whole().setOut(nowhere).setErr(nowhere);
    CommandSpec withoutOwnOptions = command(program, "collection list");
    try (Recorder server = new Recorder(TABLES)) {
      for (String base :
          List.of(
              "search sample",
              "search sample text",
              "collection create sample",
              "collection create sample --dimension 7",
              "collection alter sample")) {
        for (OptionSpec option : command(program, base.split(" sample")[0]).options()) {
          if (withoutOwnOptions.findOption(option.longestName()) == null) {
            for (String value : samples(option)) {
              String line = base + " --endpoint " + server.endpoint();
              program.execute((line + " " + option.longestName() + " " + value).split(" "));
            }
          }
        }
      }
      Set<String> covered = Set.of("SearchRequest", "CollectionRequest", "CollectionChange");
      check("cli", server.sent(), covered::contains);
    }
  }

  private static CommandSpec command(CommandLine program, String names) {
    CommandLine command = program;
    for (String name : names.split(" ")) {
      command = requireNonNull(command.getSubcommands().get(name));
    }
    return command.getCommandSpec();
  }

  /** The command refuses those that do not suit the option, and sends nothing then. */
  private static List<String> samples(OptionSpec option) {
    List<String> samples = new ArrayList<>();
    if (option.arity().max() == 0) {
      samples.add("");
    } else if (option.longestName().equals("--vector")) {
      samples.addAll(List.of("0.5", "{\"indices\":[7],\"values\":[0.5]}"));
    } else if (option.longestName().matches("--vectors|--boost|--tenant-quotas|--reranker")) {
      samples.add("{\"sample\":{}}");
    } else if (option.longestName().matches("--indexes|--annotations")) {
      samples.add("sample=sample");
    } else if (option.longestName().matches("--allow-zero-vectors|--typos")) {
      samples.add("true");
    } else if (option.longestName().equals("--synonyms")) {
      samples.add("[[\"sample\"]]");
    } else if (option.longestName().equals("--ttl")) {
      samples.add("field=sample,default_s=7,paused=true");
    } else if (option.longestName().equals("--order-by")) {
      samples.add("sample:asc,sample:desc");
    } else if (option.completionCandidates() != null) {
      option.completionCandidates().forEach(samples::add);
    } else if (Map.class.isAssignableFrom(option.type())) {
      samples.add("sample=sample");
    } else {
      samples.addAll(List.of(Recorder.TEXT, "7", "0.5", "2026-01-01T00:00:00Z"));
    }
    return samples;
  }

  @Test
  void theProtosHaveEveryField() throws Exception {
    Map<String, Field> form = new TreeMap<>();
    for (String body : TABLES.bodies().values()) {
      try {
        Class<?> type = Class.forName("io.vecraft.proto.api." + MESSAGES.getOrDefault(body, body));
        Field.at(form, body);
        addMessage(form, body, (Descriptor) type.getMethod("getDescriptor").invoke(null));
      } catch (ClassNotFoundException absent) {
        // It is reported as a body that the form lacks.
      }
    }
    // A change has the settings of the index next to the other fields.
    Field.at(form, "CollectionChange.index");
    for (String setting : TABLES.below("CollectionChange.index").keySet()) {
      Field flat = form.remove(setting.replace(".index.", "."));
      if (flat != null) {
        form.put(setting, flat);
      }
    }
    check("grpc", form, body -> true);
  }

  private static void addMessage(Map<String, Field> form, String at, Descriptor message) {
    for (FieldDescriptor proto : message.getFields()) {
      String path = at + "." + proto.getName();
      Field field = Field.at(form, path);
      String type =
          switch (proto.getJavaType()) {
            case INT, LONG -> "integer";
            case FLOAT, DOUBLE -> "number";
            case BOOLEAN -> "boolean";
            case STRING, BYTE_STRING, ENUM -> "string";
            case MESSAGE -> "object";
          };
      field.types().add(proto.isRepeated() && !proto.isMapField() ? "array" : type);
      switch (proto.getJavaType()) {
        case ENUM ->
            proto
                .getEnumType()
                .getValues()
                .forEach(value -> field.values().add(value.getName().toLowerCase(Locale.ROOT)));
        case INT -> {
          Field table = TABLES.fields().getOrDefault(path, field);
          String maximum = table.limits().getOrDefault("maximum", "0");
          if (new BigDecimal(maximum).longValue() > Integer.MAX_VALUE) {
            field.limits().put("maximum", Integer.toString(Integer.MAX_VALUE));
          }
        }
        case MESSAGE -> {
          boolean nodeInNode =
              proto.getMessageType().getName().equals("QueryNode") && path.contains(".query.");
          if (!proto.isMapField()
              && !nodeInNode
              && proto.getMessageType().getFullName().startsWith("vecraft.")) {
            addMessage(form, path, proto.getMessageType());
          }
        }
        default -> {}
      }
    }
  }

  /** The operator's own tests show that it sends these fields. */
  @Test
  void theCustomResourceHasEveryFieldOfACollection() throws IOException {
    JsonNode definition = new YAMLMapper().readTree(COLLECTIONS.toFile());
    Map<String, Field> form = new TreeMap<>();
    addSchema(
        form,
        "CollectionRequest",
        definition.at("/spec/versions/0/schema/openAPIV3Schema/properties/spec"));
    check("crd", form, "CollectionRequest"::equals);
  }

  private static void addSchema(Map<String, Field> form, String path, JsonNode schema) {
    Field field = Field.at(form, path);
    if (schema.path("type").asText().matches("integer|number")) {
      field.limits().putAll(Map.of("minimum", "none", "maximum", "none"));
    }
    field.read(schema);
    if (TABLES.fields().containsKey(path) && TABLES.below(path).isEmpty()) {
      return;
    }
    for (var property : schema.path("properties").properties()) {
      String name = property.getKey().replaceAll("Seconds$", "S").replaceAll("[A-Z]", "_$0");
      addSchema(form, path + "." + name.toLowerCase(Locale.ROOT), property.getValue());
    }
  }

  @Test
  void everyDifferenceHasAReasonAndAKnownForm() throws IOException {
    for (String paragraph : Files.readString(DIFFERENCES).split("\n\n")) {
      assertThat(paragraph.strip() + "\n")
          .matches("(#.*\n)+|([A-Za-z].*\n)+(  (grpc|java|python|cli|crd) \\S.*\n)+");
    }
  }

  private static void check(String name, Map<String, Field> form, Predicate<String> coversBody)
      throws IOException {
    List<String> intended = new ArrayList<>();
    Set<String> stale = new TreeSet<>();
    for (String line : Files.readAllLines(DIFFERENCES)) {
      String[] words = line.strip().split(" ");
      if (line.startsWith("  " + name + " maps ")) {
        if (!rename(form, words[2], words[4])) {
          stale.add(line.strip());
        }
      } else if (line.startsWith("  " + name + " ")) {
        intended.add(line.substring(name.length() + 3));
      }
    }
    Set<String> found = TABLES.differences(form, coversBody);
    Set<String> unexplained = new TreeSet<>(found);
    for (String entry : intended) {
      var matches =
          Pattern.compile(Pattern.quote(entry).replace("*", "\\E.*\\Q")).asMatchPredicate();
      unexplained.removeIf(matches);
      if (found.stream().noneMatch(matches)) {
        stale.add(entry);
      }
    }
    assertThat(unexplained)
        .as("mend the form '%s', or give the reason in gateway/api-differences.txt", name)
        .isEmpty();
    assertThat(stale).as("entries of gateway/api-differences.txt that no longer apply").isEmpty();
  }

  /** Replaces a part of all paths; false if none has it. */
  private static boolean rename(Map<String, Field> form, String part, String replacement) {
    List<String> paths = form.keySet().stream().filter(path -> path.contains(part)).toList();
    for (String path : paths) {
      Field field = requireNonNull(form.remove(path));
      Field.at(form, path.replace(part, replacement)).add(field);
    }
    return !paths.isEmpty();
  }
}
