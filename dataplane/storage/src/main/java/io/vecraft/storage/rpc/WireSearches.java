package io.vecraft.storage.rpc;

import io.vecraft.proto.storage.SearchOptions;
import io.vecraft.proto.storage.SearchParameters;
import io.vecraft.storage.read.OlderProcess;
import io.vecraft.storage.read.SearchSpec;
import io.vecraft.storage.read.WireFilters;
import java.util.Optional;

/**
 * Searches between processes, which may be of different releases. A new option needs no change
 * here.
 *
 * <ul>
 *   <li>A process refuses options that it does not know.
 *   <li>Releases up to 38647442 neither send nor read {@link SearchOptions}. Their options are also
 *       written to the fields that they read, and taken from there when they call.
 *   <li>These releases cannot refuse. Their answers lack {@code options_read}, and the caller
 *       discards such an answer if the search has any later option.
 * </ul>
 */
public final class WireSearches {
  private WireSearches() {}

  public static SearchParameters toWire(SearchSpec search) {
    SearchOptions options = search.options();
    var wire =
        SearchParameters.newBuilder()
            .setVector(WireBytes.of(search.vector()))
            .setOptions(options)
            .setK(options.getK())
            .setEf(options.getEf())
            .setExact(options.getExact())
            .setInclude(options.getInclude());
    search.filter().ifPresent(filter -> wire.setFilter(WireFilters.toWire(filter)));
    return wire.build();
  }

  /**
   * The search of a message.
   *
   * @param process the one that was called, for the message of a refusal
   */
  public static SearchSpec fromWire(SearchParameters search, String process) {
    OlderProcess.refuseUnknownFields(process, search);
    SearchOptions options = search.hasOptions() ? search.getOptions() : ofOldCaller(search);
    if (hasLaterOptions(options)) {
      OlderProcess.refuseAnythingUnknown(process, options);
    }
    WireReads.notNegative(options.getEf(), "ef");
    return new SearchSpec(
        WireBytes.floats(search.getVector()),
        search.hasFilter()
            ? Optional.of(WireFilters.fromWire(search.getFilter()))
            : Optional.empty(),
        options);
  }

  /**
   * Refuses the answer of a process that has ignored an option.
   *
   * @param optionsRead what the answer says
   * @param process the one that answered
   */
  public static void requireRead(SearchOptions sent, boolean optionsRead, String process) {
    if (!optionsRead && hasLaterOptions(sent)) {
      throw OlderProcess.doesNotKnow(process, "an option of this search");
    }
  }

  private static SearchOptions ofOldCaller(SearchParameters search) {
    return SearchOptions.newBuilder()
        .setK(search.getK())
        .setEf(search.getEf())
        .setExact(search.getExact())
        .setInclude(search.getInclude())
        .build();
  }

  /** Whether anything is set that release 38647442 does not have; unknown fields count. */
  private static boolean hasLaterOptions(SearchOptions options) {
    var rest = options.toBuilder().clearK().clearEf().clearExact().clearScoreThreshold();
    var include = options.getInclude().toBuilder().clearMetadata().clearVector();
    return include.build().getSerializedSize() > 0
        || rest.clearInclude().build().getSerializedSize() > 0;
  }
}
