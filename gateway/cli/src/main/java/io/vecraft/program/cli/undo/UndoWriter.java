package io.vecraft.program.cli.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.google.common.collect.Lists;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.Progress;
import io.vecraft.program.cli.undo.UndoPlan.Action;
import io.vecraft.program.cli.undo.UndoPlan.Step;
import io.vecraft.program.cli.undo.UndoPlan.Target;
import io.vecraft.program.cli.undo.UndoRecords.State;
import io.vecraft.program.cli.undo.UndoRecords.States;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Carries out the steps of an undo. Every write holds only for the version that the plan has seen,
 * so none overwrites a later change. For one thread.
 */
final class UndoWriter {
  private static final String PREFIX = "undo:";
  private static final int REQUEST_CHARS = 64;
  private static final Pattern ITEM = Pattern.compile("(?:vectors|operations)\\[(\\d+)].*");

  private final RestClient api;
  private final UndoPast past;
  private final Output notes;
  private final String run;
  private final List<Step> results = new ArrayList<>();
  private long sent;

  /** A step with the record that it writes. */
  private record Item(Step step, ObjectNode record) {}

  private record Group(Target collection, long stamp, boolean deletes) {}

  UndoWriter(RestClient api, UndoPast past, String requestId, Output notes) {
    this.api = api;
    this.past = past;
    this.notes = notes;
    this.run =
        "%s%s:%s:"
            .formatted(
                PREFIX,
                requestId.substring(0, Math.min(requestId.length(), REQUEST_CHARS)),
                UUID.randomUUID().toString().substring(0, 8));
  }

  /** Whether a request was sent by an undo. */
  static boolean isUndo(String requestId) {
    return requestId.startsWith(PREFIX);
  }

  /**
   * Returns the steps as they turned out.
   *
   * @param atomic whether all are to become visible at one moment
   */
  List<Step> write(List<Step> steps, boolean atomic) {
    Map<Group, List<Step>> groups = new LinkedHashMap<>();
    for (Step step : steps) {
      if (step.action().writes()) {
        var group = new Group(step.collection(), step.stamp(), step.action() == Action.DELETE);
        groups.computeIfAbsent(group, g -> new ArrayList<>()).add(step);
      } else {
        results.add(step);
      }
    }
    var transaction = new ArrayList<Item>();
    int total = steps.size() - results.size();
    try (Progress progress = Progress.onStandardError("records written", OptionalLong.of(total))) {
      groups.forEach((group, members) -> {
        for (List<Step> batch : Lists.partition(members, UndoPlan.BATCH)) {
          if (atomic) {
            transaction.addAll(items(group, batch));
          } else {
            // Only a transaction can delete several records on conditions.
            send(items(group, batch), group.deletes(), false);
            progress.add(batch.size());
          }
        }
      });
    }
    send(transaction, true, true);
    return results;
  }

  private List<Item> items(Group group, List<Step> steps) {
    States before =
        group.deletes()
            ? new States(Map.of())
            : past.at(group.collection(), steps.stream().map(Step::id).toList(), group.stamp() - 1);
    return steps.stream().map(step -> new Item(step, record(step, before.of(step.id())))).toList();
  }

  private static ObjectNode record(Step step, State before) {
    ObjectNode record = RestClient.object().put("id", step.id());
    if (before.exists()) {
      if (before.isOutdated()) {
        record.put("text", before.text().orElseThrow());
      } else if (!before.vector().isEmpty()) {
        record.putRawValue("vector", new RawValue(before.vector()));
      }
      if (!before.passages().isEmpty()) {
        record.putRawValue("passages", new RawValue(before.passages()));
      }
      // Servers of earlier releases refuse the field.
      if (before.vector().isEmpty() || !before.vectors().equals("{}")) {
        record.putRawValue("vectors", new RawValue(before.vectors()));
      }
      record.putRawValue("metadata", new RawValue(before.metadata()));
    }
    return step.version() == 0
        ? record.put("if_absent", true)
        : record.put("if_version", Long.toString(step.version()));
  }

  /** A refusal of one item is a refusal of the whole request, so the others are sent again. */
  private void send(List<Item> all, boolean asTransaction, boolean atomic) {
    var items = new ArrayList<>(all);
    while (!items.isEmpty()) {
      try {
        if (asTransaction) {
          commit(items);
        } else {
          upsert(items);
        }
        return;
      } catch (ApiException e) {
        boolean conflict = e.code().equals("conflict");
        Matcher item = ITEM.matcher(e.field().orElse(""));
        if (item.matches() && (conflict || e.status() == 400)) {
          Step refused = items.remove(Integer.parseInt(item.group(1))).step();
          results.add(refused.left(conflict ? Step.CHANGED : "refused: " + e.getMessage()));
        } else if (items.size() > 1 && (e.code().equals("limit_exceeded") || e.status() == 413)) {
          if (atomic) {
            notes.line("warning: undone in several transactions, because %s", "" + e.getMessage());
          }
          send(items.subList(0, items.size() / 2), asTransaction, false);
          send(items.subList(items.size() / 2, items.size()), asTransaction, false);
          return;
        } else {
          throw e;
        }
      }
    }
  }

  private void commit(List<Item> items) {
    ObjectNode body = RestClient.object();
    ArrayNode operations = body.putArray("operations");
    for (Item item : items) {
      operations
          .addObject()
          .put("collection", item.step().collection().name())
          .set(item.step().action() == Action.DELETE ? "delete" : "upsert", item.record());
    }
    post(items, "/v1/transactions", body);
    items.forEach(item -> results.add(item.step()));
  }

  private void upsert(List<Item> items) {
    ObjectNode body = RestClient.object();
    body.putArray("vectors").addAll(items.stream().map(Item::record).toList());
    String collection = items.getFirst().step().collection().name();
    JsonNode answers = post(items, RestClient.path(collection) + "/vectors", body).path("results");
    for (int i = 0; i < items.size(); i++) {
      Step step = items.get(i).step();
      String outcome = answers.path(i).path("outcome").asText();
      switch (outcome) {
        case "written", "created", "updated" -> results.add(step);
        case "conflict", "not_found" -> results.add(step.left(Step.CHANGED));
        default ->
            throw new ApiException(
                503,
                outcome,
                "record %s of %s: %s"
                    .formatted(step.id(), collection, answers.path(i).path("message").asText()),
                "",
                "");
      }
    }
  }

  /** The items are of one tenant, as their group or their transaction was. */
  private JsonNode post(List<Item> items, String path, ObjectNode body) {
    sent++;
    return api.ofTenant(items.getFirst().step().collection().tenant())
        .send(RestClient.Call.of("POST", path).body(body).requestId(run + sent))
        .body();
  }
}
