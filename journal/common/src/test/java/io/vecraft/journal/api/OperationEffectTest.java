package io.vecraft.journal.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.journal.api.OperationEffect.Verdict;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.Precondition;
import io.vecraft.proto.journal.Upsert;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperationEffectTest {
  /** The highest field number among the kinds of the first feature level. */
  private static final int LAST_KIND_OF_FIRST_LEVEL = 40;

  @ParameterizedTest
  @CsvSource({
    // kind, precondition, conditional, without a record, at version 7, at version 8
    "upsert, none,       false, HOLDS,     HOLDS,    HOLDS",
    "upsert, if_absent,  true,  HOLDS,     CONFLICT, CONFLICT",
    "upsert, if_present, true,  NOT_FOUND, HOLDS,    HOLDS",
    "upsert, if_version, true,  CONFLICT,  HOLDS,    CONFLICT",
    "delete, none,       false, HOLDS,     HOLDS,    HOLDS",
    "delete, if_absent,  true,  HOLDS,     CONFLICT, CONFLICT",
    "delete, if_present, true,  NOT_FOUND, HOLDS,    HOLDS",
    "delete, if_version, true,  CONFLICT,  HOLDS,    CONFLICT",
    "patch,  none,       true,  NOT_FOUND, HOLDS,    HOLDS",
    "patch,  if_absent,  true,  NOT_FOUND, CONFLICT, CONFLICT",
    "patch,  if_present, true,  NOT_FOUND, HOLDS,    HOLDS",
    "patch,  if_version, true,  NOT_FOUND, HOLDS,    CONFLICT",
  })
  void conditionsAreDecidedByTheVersion(
      String kind, String name, boolean conditional, Verdict absent, Verdict same, Verdict other) {
    Operation operation = write(kind, name);
    assertThat(OperationEffect.id(operation)).isEqualTo("ä");
    assertThat(OperationEffect.idBytes(operation).toStringUtf8()).isEqualTo("ä");
    assertThat(OperationEffect.replacesRecord(operation)).isEqualTo(!kind.equals("patch"));
    assertThat(OperationEffect.isConditional(operation)).isEqualTo(conditional);
    assertThat(OperationEffect.decide(operation, OptionalLong.empty())).isEqualTo(absent);
    assertThat(OperationEffect.decide(operation, OptionalLong.of(7))).isEqualTo(same);
    assertThat(OperationEffect.decide(operation, OptionalLong.of(8))).isEqualTo(other);
    assertThat(OperationEffect.withoutPrecondition(operation)).isEqualTo(write(kind, "none"));
  }

  private static Operation write(String kind, String precondition) {
    Operation.Builder operation = Operation.newBuilder().setCollectionId(3);
    FieldDescriptor field = Operation.getDescriptor().findFieldByName(kind);
    Descriptor type = field.getMessageType();
    var write = operation.newBuilderForField(field).setField(type.findFieldByName("id"), "ä");
    if (!precondition.equals("none")) {
      Object value = precondition.equals("if_version") ? (Object) 7L : (Object) true;
      write.setField(
          type.findFieldByName("precondition"),
          Precondition.newBuilder()
              .setField(Precondition.getDescriptor().findFieldByName(precondition), value)
              .build());
    }
    return operation.setField(field, write.build()).build();
  }

  /** The compiler notices a new kind, but not a new field that changes what an old kind does. */
  @Test
  void theEffectOfEveryFieldOfAWriteIsStated() {
    String advice =
        "a new field needs a level in FeatureLevels, and an effect of its own in OperationEffect if"
            + " it makes the write partial or conditional; then add it here";
    assertThat(fields(Upsert.getDescriptor()))
        .as(advice)
        .containsExactly(
            "id",
            "vector",
            "metadata",
            "precondition",
            "named_vectors",
            "text",
            "expires_at_ms",
            "key_id");
    assertThat(fields(Patch.getDescriptor()))
        .as(advice)
        .containsExactly(
            "id",
            "metadata",
            "precondition",
            "vectors",
            "metadata_bytes_max",
            "replace",
            "at",
            "remove");
    assertThat(fields(Delete.getDescriptor()))
        .as(advice)
        .containsExactly("id", "precondition", "version_read");
  }

  private static List<String> fields(Descriptor message) {
    return message.getFields().stream().map(FieldDescriptor::getName).toList();
  }

  @Test
  void onlyTheReleasedKindsAreOfTheFirstFeatureLevel() {
    var operation = Operation.newBuilder();
    for (FieldDescriptor kind : Operation.getDescriptor().getOneofs().getFirst().getFields()) {
      operation.setField(kind, operation.newBuilderForField(kind).build());
      boolean isReleased =
          kind.getNumber() <= Operation.TRANSACTION_OUTCOME_FIELD_NUMBER
              || (kind.getNumber() >= Operation.CREATE_COLLECTION_FIELD_NUMBER
                  && kind.getNumber() <= LAST_KIND_OF_FIRST_LEVEL);
      assertThat(FeatureLevels.minimum(operation.build()) <= FeatureLevels.FIRST)
          .as("whether FeatureLevels has %s at the first level", kind.getName())
          .isEqualTo(isReleased);
    }
  }
}
