package io.vecraft.coordinator.read;

import com.google.common.collect.Lists;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.MissingFields;
import io.vecraft.coordinator.NamedField;
import io.vecraft.coordinator.SlowFields;
import io.vecraft.index.filter.Filter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the filters and fields of reads against the records of their plans. Safe for concurrent
 * use.
 */
final class FieldChecks {
  private final MissingFields missing = new MissingFields();

  /** A request's filter as the shards get it, with that of the caller's roles. May block. */
  CheckedFilter checked(ReadPlan plan, Optional<Filter> filter, ReadOptions options) {
    CheckedFilter own = CheckedFilter.of(filter, plan.collection());
    List<Warning> warnings = add(own.warnings(), own.undeclared(), plan, options);
    return new CheckedFilter(
        RoleFilter.of(plan, options).and(own.filter()), warnings, own.undeclared());
  }

  /**
   * The warnings, and one for each missing field unless its place has such a warning. May block.
   */
  List<Warning> add(
      List<Warning> warnings, List<NamedField> fields, ReadPlan plan, ReadOptions options) {
    if (fields.isEmpty() || plan.targets().size() < plan.shardsTotal()) {
      return warnings;
    }
    List<String> warned =
        warnings.stream()
            .filter(w -> w.code().equals(Warning.FIELD_MISSING))
            .map(Warning::field)
            .toList();
    List<Warning> more =
        missing.warnings(
            scope(plan, options),
            fields.stream().filter(field -> !warned.contains(field.place())).toList(),
            plan.targets().stream().map(ReadPlan.Target::reader).toList(),
            plan.asOf(),
            options.deadline());
    return Stream.concat(warnings.stream(), more.stream()).toList();
  }

  /** The warnings of a read that has run, and one for each field that has made it slow. */
  List<Warning> addSlow(
      List<Warning> warnings, List<NamedField> fields, ReadPlan plan, ReadOptions options) {
    // A caller who reads only some records learns nothing of the filters of others.
    if (fields.isEmpty() || plan.tenant().isPresent() || scope(plan, options).role().isPresent()) {
      return warnings;
    }
    return SlowFields.add(
        warnings, fields, Lists.transform(plan.targets(), ReadPlan.Target::reader));
  }

  /** Whether {@link #add} would not block. */
  boolean areFound(List<NamedField> fields, ReadPlan plan, ReadOptions options) {
    return fields.isEmpty() || missing.areFound(scope(plan, options), fields);
  }

  private static MissingFields.Scope scope(ReadPlan plan, ReadOptions options) {
    Optional<Filter> role = RoleFilter.of(plan, options).and(Optional.empty());
    return new MissingFields.Scope(plan.collection().getId(), plan.tenant(), role);
  }
}
