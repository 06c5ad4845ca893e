package io.vecraft.e2e.everything.model;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * An answer that waits for the model.
 *
 * @param feature that asked
 * @param request describes it in a failure
 * @param tables that its name may have stood for; the check must hold for one of them
 * @param asOf the timestamp that the answer claims to show
 */
public record Read(
    String feature,
    String request,
    List<Table> tables,
    String tenant,
    long asOf,
    JsonNode answer,
    BiConsumer<JsonNode, View> check) {}
