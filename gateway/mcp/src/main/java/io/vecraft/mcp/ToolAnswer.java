package io.vecraft.mcp;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.IntFunction;

/**
 * What a tool returns, before it is cut to size.
 *
 * @param json its {@linkplain RawValue raw values} may be shortened
 * @param list the field whose last items may be left out; empty if there is none
 * @param rest how to get the items after a number of them
 * @param failed whether a part of the work was not done
 */
record ToolAnswer(ObjectNode json, String list, IntFunction<String> rest, boolean failed) {

  static ToolAnswer of(ObjectNode json) {
    return of(json, "", _ -> "");
  }

  static ToolAnswer of(ObjectNode json, String list, IntFunction<String> rest) {
    return new ToolAnswer(json, list, rest, false);
  }
}
