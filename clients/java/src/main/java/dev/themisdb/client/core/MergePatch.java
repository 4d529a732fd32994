package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/** JSON Merge Patch (RFC 7396). Both methods change their first argument. */
final class MergePatch {

  private MergePatch() {}

  /** Merges the patch into the document, and returns that. */
  static ObjectNode apply(ObjectNode document, ObjectNode patch) {
    for (Map.Entry<String, JsonNode> member : Json.members(patch)) {
      String name = member.getKey();
      if (member.getValue().isNull()) {
        document.remove(name);
      } else if (member.getValue() instanceof ObjectNode changes) {
        ObjectNode target = document.get(name) instanceof ObjectNode old ? old : Json.object();
        document.set(name, apply(target, changes));
      } else {
        document.set(name, member.getValue());
      }
    }
    return document;
  }

  /**
   * Makes the first patch have the effect of both on every document; false if no patch has. Setting
   * a member to null and then to an object replaces it with that object, which no single patch can.
   */
  static boolean compose(ObjectNode first, ObjectNode second) {
    for (Map.Entry<String, JsonNode> member : Json.members(second)) {
      JsonNode earlier = first.get(member.getKey());
      if (earlier == null || !(member.getValue() instanceof ObjectNode changes)) {
        first.set(member.getKey(), member.getValue());
      } else if (!(earlier instanceof ObjectNode inner) || !compose(inner, changes)) {
        return false;
      }
    }
    return true;
  }
}
