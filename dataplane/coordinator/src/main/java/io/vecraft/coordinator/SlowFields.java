package io.vecraft.coordinator;

import com.google.common.base.Ascii;
import io.vecraft.common.error.Warning;
import io.vecraft.storage.read.ShardReader;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Warns of fields whose filters read many records for lack of an index. Replicas report them apart
 * from any answer, so that no cached answer keeps the warning once the index exists.
 */
public final class SlowFields {
  private static final int FIELDS_MAX = 10;

  /** A filter names the key of an element without the step that its index has. */
  private static final Pattern STEPS = Pattern.compile("\\[[0-9]*]");

  private SlowFields() {}

  /** The warnings, and one for each of the fields that one of the replicas reports. */
  public static List<Warning> add(
      List<Warning> warnings, List<NamedField> fields, List<ShardReader> replicas) {
    Set<String> slow =
        replicas.stream()
            .flatMap(replica -> replica.slowFields().stream())
            .map(SlowFields::withoutSteps)
            .collect(Collectors.toSet());
    if (slow.isEmpty()) {
      return warnings;
    }
    Stream<Warning> more =
        fields.stream()
            .filter(field -> slow.contains(withoutSteps(field.name())))
            .limit(FIELDS_MAX)
            .map(SlowFields::warning);
    return Stream.concat(warnings.stream(), more).distinct().toList();
  }

  private static String withoutSteps(String field) {
    return STEPS.matcher(field).replaceAll("");
  }

  private static Warning warning(NamedField field) {
    return new Warning(
        Warning.FIELD_NOT_INDEXED,
        field.place(),
        ("field \"%s\" has no index yet, so a filter on it reads many records; it is indexed"
                + " automatically if such filters continue")
            .formatted(Ascii.truncate(field.name(), 64, "...")));
  }
}
