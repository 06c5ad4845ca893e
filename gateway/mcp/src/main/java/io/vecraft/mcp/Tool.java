package io.vecraft.mcp;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Principal;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The tools, each with its row of the table of access. {@link ToolTexts} describes them. */
enum Tool {
  LIST_COLLECTIONS(Endpoint.LIST_COLLECTIONS),
  DESCRIBE_COLLECTION(Endpoint.GET_COLLECTION),
  SEARCH(Endpoint.SEARCH),
  EVALUATE(Endpoint.SEARCH),
  GET_RECORDS(Endpoint.GET_RECORDS),
  RECORD_HISTORY(Endpoint.HISTORY),
  ADD_DOCUMENTS(Endpoint.UPSERT),
  DELETE_RECORDS(Endpoint.DELETE_RECORDS),
  CREATE_COLLECTION(Endpoint.CREATE_COLLECTION);

  private final Endpoint endpoint;

  Tool(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  static Optional<Tool> of(String name) {
    return Arrays.stream(values()).filter(tool -> tool.text().equals(name)).findFirst();
  }

  /** Its name in the protocol. */
  String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean writes() {
    return endpoint.permission().writes();
  }

  /** Whether the caller has its permission anywhere. The route decides each call. */
  boolean isOfferedTo(Principal caller) {
    return !caller.access().rights(endpoint.permission()).isEmpty();
  }

  ToolAnswer run(ToolCall call) {
    return switch (this) {
      case LIST_COLLECTIONS -> CollectionTools.list(call);
      case DESCRIBE_COLLECTION -> CollectionTools.describe(call);
      case SEARCH -> ReadTools.search(call);
      case EVALUATE -> ReadTools.evaluate(call);
      case GET_RECORDS -> ReadTools.get(call);
      case RECORD_HISTORY -> ReadTools.history(call);
      case ADD_DOCUMENTS -> WriteTools.add(call);
      case DELETE_RECORDS -> WriteTools.delete(call);
      case CREATE_COLLECTION -> CollectionTools.create(call);
    };
  }
}
