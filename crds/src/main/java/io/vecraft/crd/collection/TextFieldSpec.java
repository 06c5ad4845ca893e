package io.vecraft.crd.collection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import org.jspecify.annotations.Nullable;

/**
 * A field of the metadata that is searched by its words.
 *
 * @param weight multiplies its part of a score; absent: 1
 * @param language of its stems and stop words; absent: english
 * @param spellings for typos and prefixes; absent: a new field has them, an existing one stays
 * @param window the words of the run by which a long text scores; absent: the server decides
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TextFieldSpec(
    @Min(value = 0, inclusive = false)
        @Max(1000000)
        @JsonPropertyDescription("Multiplies the field's part of a score; 1 when absent.")
        @Nullable Double weight,
    @JsonPropertyDescription("Language of stems and stop words, or none; english when absent.")
        @Nullable String language,
    @JsonPropertyDescription(
            "Keeps what typos and prefixes need. When absent, a new field does, and an existing one"
                + " stays as it is.")
        @Nullable Boolean spellings,
    @Min(0)
        @Max(65_536)
        @JsonPropertyDescription(
            "A text scores as its best run of so many words, at least 16; 0 scores it whole. When absent, a new field gets its default, and an existing one stays as it is.")
        @Nullable Integer window) {
  public TextFieldSpec(@Nullable Double weight, @Nullable String language) {
    this(weight, language, null, null);
  }
}
