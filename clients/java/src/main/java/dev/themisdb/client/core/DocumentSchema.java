package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.CollectionSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * What the type of a collection declares. Its writes send that as their writer schema, so that the
 * server keeps the other attributes, and knows which values are unset. Immutable.
 */
final class DocumentSchema {

  static final String HEADER = "Themis-Writer-Schema";

  /** Of maps and trees, which hold any document. */
  static final DocumentSchema UNTYPED = new DocumentSchema(Json.object());

  private final ObjectNode tree;
  private final @Nullable String forPuts;
  private final @Nullable String forReplacing;

  DocumentSchema(ObjectNode tree) {
    this.tree = tree;
    ObjectNode pruned = prune(tree, false);
    boolean holdsAll =
        pruned.isEmpty()
            || (pruned.size() == 1 && pruned.path("additionalProperties").equals(Json.object()));
    this.forPuts = holdsAll ? null : Json.ascii(pruned);
    this.forReplacing = holdsAll ? null : Json.ascii(prune(tree, true));
  }

  boolean isTyped() {
    return forPuts != null;
  }

  /** The writer schema; null for an untyped collection. */
  @Nullable String forPuts() {
    return forPuts;
  }

  /** The writer schema of a put that keeps nothing, because it follows a delete. */
  @Nullable String forReplacing() {
    return forReplacing;
  }

  /** The writer schema of an update with min or max at these paths, whose zeros are no bounds. */
  @Nullable String forUpdates(Set<String> bounded) {
    if (bounded.isEmpty() || !isTyped()) {
      return forPuts;
    }
    ObjectNode copy = tree.deepCopy();
    for (String path : bounded) {
      for (JsonNode property : at(copy, path)) {
        if (isZero(property.path("default"))) {
          ((ObjectNode) property).remove("default");
        }
      }
    }
    return Json.ascii(prune(copy, false));
  }

  /** Removes the generated attributes that the server takes as unset, and returns the document. */
  ObjectNode withoutUnset(ObjectNode document, CollectionSchema schema) {
    schema
        .generated()
        .fieldNames()
        .forEachRemaining(
            name -> {
              for (JsonNode property : members(tree, List.of(tree), name)) {
                if (property.has("default")
                    && property.get("default").toString().equals(document.path(name).toString())) {
                  document.remove(name);
                }
              }
            });
    return document;
  }

  /** Returns a new document that the type can read, if one is known. */
  Optional<ObjectNode> sample() {
    return Optional.ofNullable(tree.get("sample")).map(JsonNode::deepCopy);
  }

  /** Whether a document cannot be read without the attribute at a stored path. */
  boolean requires(String path) {
    int dot = path.lastIndexOf('.');
    String name = path.substring(dot + 1);
    List<JsonNode> owners =
        branches(tree, dot < 0 ? List.of(tree) : at(tree, path.substring(0, dot)));
    return owners.stream()
        .anyMatch(
            owner ->
                StreamSupport.stream(owner.path("required").spliterator(), false)
                    .anyMatch(each -> each.asText().equals(name)));
  }

  /** Whether the value at a stored path is an object whose members are described. */
  boolean isObject(String path) {
    return branches(tree, at(tree, path)).stream()
        .anyMatch(schema -> schema.path("type").asText().equals("object"));
  }

  /** Whether the field at a stored path is an optional, or is annotated as nullable. */
  boolean isNullable(String path) {
    return at(tree, path).stream().anyMatch(property -> property.has("nullable"));
  }

  /**
   * Whether the class itself gives a top-level field a value, which the zero of a primitive is not.
   */
  boolean hasOwnDefault(String name, boolean isPrimitive) {
    return members(tree, List.of(tree), name).stream()
        .anyMatch(
            property ->
                property.has("default") && !(isPrimitive && isZero(property.get("default"))));
  }

  /** Follows a reference to a definition. */
  static JsonNode resolve(JsonNode schema, JsonNode definitions) {
    return schema.has("$ref")
        ? definitions.path(schema.get("$ref").asText().substring("#/$defs/".length()))
        : schema;
  }

  private static boolean isZero(JsonNode value) {
    return value.isNumber()
        ? value.asDouble() == 0
        : value.isBoolean() ? !value.asBoolean() : value.asText().equals("\0");
  }

  private static List<JsonNode> at(JsonNode root, String path) {
    List<JsonNode> found = List.of(root);
    for (String name : path.split("\\.", -1)) {
      found = members(root, found, name);
    }
    return found;
  }

  private static List<JsonNode> members(JsonNode root, List<JsonNode> parents, String name) {
    return branches(root, parents).stream()
        .map(
            parent ->
                parent.has("items")
                    ? parent.get("items")
                    : parent.has("properties")
                        ? parent.get("properties").path(name)
                        : parent.path("additionalProperties"))
        .filter(JsonNode::isObject)
        .toList();
  }

  private static List<JsonNode> branches(JsonNode root, Iterable<JsonNode> schemas) {
    List<JsonNode> found = new ArrayList<>();
    for (JsonNode each : schemas) {
      JsonNode schema = resolve(each, root.path("$defs"));
      found.addAll(schema.has("anyOf") ? branches(root, schema.get("anyOf")) : List.of(schema));
    }
    return found;
  }

  /** Keeps the keywords that the server reads. */
  private static ObjectNode prune(JsonNode schema, boolean holdsAll) {
    ObjectNode pruned = Json.object();
    for (Map.Entry<String, JsonNode> each : Json.members(schema)) {
      String keyword = each.getKey();
      JsonNode value = each.getValue();
      switch (keyword) {
        case "properties", "$defs" -> {
          ObjectNode byName = pruned.putObject(keyword);
          Json.members(value)
              .forEach(one -> byName.set(one.getKey(), prune(one.getValue(), holdsAll)));
        }
        case "anyOf" -> {
          ArrayNode branches = pruned.putArray(keyword);
          value.forEach(branch -> branches.add(prune(branch, holdsAll)));
        }
        case "items", "additionalProperties" ->
            pruned.set(keyword, value.isObject() ? prune(value, holdsAll) : value);
        case "default", "format", "$ref" -> pruned.set(keyword, value);
        case "required" -> {
          if (!value.isEmpty()) {
            pruned.set(keyword, value);
          }
        }
        default -> {}
      }
    }
    return holdsAll && pruned.has("properties") ? pruned.put("additionalProperties", true) : pruned;
  }
}
