package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.errors.ConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;

/** Encodes a choice of fields for a find or a search. It must keep all that the type declares. */
record Projections(OperandEncoder encoder, Json json, TypeReference<?> type) {

  List<String> paths(List<String> given) {
    List<String> fields = encoder.paths(given);
    if (!fields.contains("_rev")) {
      fields.add("_rev");
    }
    checkProjection(fields);
    return fields;
  }

  ObjectNode mapping(Map<String, ?> given) {
    ObjectNode projection = (ObjectNode) Json.tree(encoder.projection(given));
    boolean includes =
        StreamSupport.stream(projection.spliterator(), false).anyMatch(JsonNode::asBoolean);
    if (includes && !projection.has("_rev")) {
      projection.put("_rev", 1);
    }
    checkProjection(remainingPaths(projection));
    return projection;
  }

  private List<String> remainingPaths(JsonNode projection) {
    List<String> paths = new ArrayList<>();
    projection.fieldNames().forEachRemaining(paths::add);
    if (paths.stream().noneMatch(path -> projection.path(path).asBoolean())) {
      paths.clear();
      paths.addAll(json.decoder.declaredFields(type));
    }
    paths.removeIf(path -> !projection.path(path).asBoolean(true));
    return paths;
  }

  // An omitted field would be read as null or 0, which looks like a stored value.
  private void checkProjection(List<String> paths) {
    Set<String> omitted = new TreeSet<>(json.decoder.declaredFields(type));
    omitted.remove("_key");
    paths.forEach(path -> omitted.remove(path.split("\\.", 2)[0]));
    if (!omitted.isEmpty()) {
      throw new ConfigurationException(
          "the choice of fields omits "
              + omitted
              + " of "
              + type.getType().getTypeName()
              + "; use an untyped collection, or a type with only the selected fields");
    }
  }
}
