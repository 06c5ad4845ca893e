package io.vecraft.edge.grpc;

import com.google.protobuf.Message;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.body.MessageFields;
import io.vecraft.edge.body.SearchSettings;
import io.vecraft.edge.body.Table;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.CollectionParams;
import io.vecraft.proto.api.CollectionDescription;
import io.vecraft.proto.api.ExpirySettings;
import io.vecraft.proto.api.TextFieldSettings;
import io.vecraft.proto.api.VectorSettings;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Expiry;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.journal.VectorDefinition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The fields of {@link SearchSettings} in the messages of collections. */
final class SettingsMessages {
  private static final MessageFields<TextField.Builder> TEXT_FIELD =
      new MessageFields<>(SearchSettings.TEXT_FIELD, TextFieldSettings.getDescriptor());
  private static final MessageFields<VectorDefinition.Builder> VECTOR =
      new MessageFields<>(SearchSettings.VECTOR, VectorSettings.getDescriptor());
  private static final MessageFields<Expiry.Builder> EXPIRY =
      new MessageFields<>(SearchSettings.EXPIRY, ExpirySettings.getDescriptor());

  private final Checks checks;
  private final CollectionParams params;

  /** Reads into {@code params}. */
  SettingsMessages(Checks checks, CollectionParams params) {
    this.checks = checks;
    this.params = params;
  }

  void textFields(Map<String, TextFieldSettings> given) {
    var fields = new HashMap<String, TextField>();
    given.forEach((path, one) ->
        fields.put(
            path, read(TEXT_FIELD, one, TextField.newBuilder(), "text_fields." + path).build()));
    if (!fields.isEmpty()) {
      params.textFields(fields);
    }
  }

  void vectors(Map<String, VectorSettings> given) {
    var vectors = new HashMap<String, VectorDefinition>();
    given.forEach((name, one) ->
        vectors.put(
            name, read(VECTOR, one, VectorDefinition.newBuilder(), "vectors." + name).build()));
    if (!vectors.isEmpty()) {
      params.vectors(vectors);
    }
  }

  void ttl(ExpirySettings given) {
    params.ttl(Optional.of(read(EXPIRY, given, Expiry.newBuilder(), "ttl").build()));
  }

  private <B> B read(MessageFields<B> fields, Message given, B builder, String path) {
    try {
      return fields.read(given, checks, builder);
    } catch (VecraftException e) {
      throw e.under(path);
    }
  }

  /** Adds the three fields to a description. */
  static void describe(CollectionDefinition definition, CollectionDescription.Builder message) {
    definition
        .getTextFieldsMap()
        .forEach((path, field) ->
            message.putTextFields(
                path,
                copy(SearchSettings.TEXT_FIELD, field, TextFieldSettings.newBuilder()).build()));
    definition
        .getVectorsMap()
        .forEach((name, vector) ->
            message.putVectors(
                name, copy(SearchSettings.VECTOR, vector, VectorSettings.newBuilder()).build()));
    if (definition.hasTtl()) {
      message.setTtl(copy(SearchSettings.EXPIRY, definition.getTtl(), ExpirySettings.newBuilder()));
    }
  }

  private static <B extends Message.Builder> B copy(Table<?> table, Message stored, B to) {
    SearchSettings.described(table, stored)
        .forEach(
            (name, value) -> to.setField(to.getDescriptorForType().findFieldByName(name), value));
    return to;
  }
}
