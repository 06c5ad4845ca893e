package io.vecraft.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Records of Java as metadata, and back. Jackson's annotations name and omit their fields. */
final class JavaRecords {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .addModule(readers())
          .build();

  private static final ClassValue<List<BeanPropertyDefinition>> PROPERTIES =
      new ClassValue<>() {
        @Override
        protected List<BeanPropertyDefinition> computeValue(Class<?> type) {
          return MAPPER
              .getSerializationConfig()
              .introspect(MAPPER.constructType(type))
              .findProperties()
              .stream()
              .filter(BeanPropertyDefinition::couldSerialize)
              .toList();
        }
      };

  private JavaRecords() {}

  /**
   * The fields of a record.
   *
   * @throws InvalidArgumentException if its module does not open it
   */
  static Map<String, @Nullable Object> fields(Record record) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    try {
      for (BeanPropertyDefinition property : PROPERTIES.get(record.getClass())) {
        AnnotatedMember accessor = property.getAccessor();
        accessor.fixAccess(true);
        fields.put(property.getName(), accessor.getValue(record));
      }
    } catch (IllegalArgumentException e) {
      throw Failure.invalid(
          "metadata", record.getClass().getName() + " cannot be read: " + e.getMessage());
    }
    return fields;
  }

  /**
   * @throws InvalidArgumentException if a value does not fit
   */
  static <T> T of(Map<String, @Nullable Object> metadata, Class<T> type) {
    try {
      return MAPPER.convertValue(metadata, type);
    } catch (IllegalArgumentException e) {
      throw Failure.invalid(
          "metadata", "it does not fit " + type.getName() + ": " + e.getMessage());
    }
  }

  /** Jackson's own modules for these types would be further dependencies. */
  private static SimpleModule readers() {
    Function<String, OffsetDateTime> time = OffsetDateTime::parse;
    Function<String, LocalDateTime> local =
        time.andThen(read -> read.withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime());
    return new SimpleModule()
        .addDeserializer(OffsetDateTime.class, ofText(time))
        .addDeserializer(ZonedDateTime.class, ofText(time.andThen(OffsetDateTime::toZonedDateTime)))
        .addDeserializer(Instant.class, ofText(time.andThen(OffsetDateTime::toInstant)))
        .addDeserializer(LocalDateTime.class, ofText(local))
        .addDeserializer(
            LocalDate.class, ofText(text -> LocalDate.parse(text.replace("T00:00:00Z", ""))))
        .addDeserializer(LocalTime.class, ofText(LocalTime::parse))
        .addDeserializer(Optional.class, new OptionalReader(TypeFactory.unknownType()));
  }

  private static <T> JsonDeserializer<T> ofText(Function<String, T> parse) {
    return new JsonDeserializer<>() {
      @Override
      public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        try {
          return parse.apply(parser.getText());
        } catch (DateTimeException e) {
          return context.reportInputMismatch(this, "%s", e.getMessage());
        }
      }
    };
  }

  private static final class OptionalReader extends JsonDeserializer<Optional<?>>
      implements ContextualDeserializer {
    private final JavaType content;

    OptionalReader(JavaType content) {
      this.content = content;
    }

    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, BeanProperty property) {
      return new OptionalReader(context.getContextualType().containedTypeOrUnknown(0));
    }

    @Override
    public Optional<?> deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      return Optional.ofNullable(context.readValue(parser, content));
    }

    @Override
    public Optional<?> getNullValue(DeserializationContext context) {
      return Optional.empty();
    }
  }
}
