package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Finds the defaults and the required fields of a class, which only its code knows: it reads two
 * sample documents without each field in turn. A value counts if both give it.
 */
final class DefaultsProbe {

  private static final int SAMPLE_DEPTH = 3;
  private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d|\\d\\d:\\d\\d:\\d\\d");

  private final ObjectMapper mapper;
  private final JavaType type;
  private final ObjectNode schema;
  private final ObjectNode definitions;
  private final ObjectNode tag;

  DefaultsProbe(
      ObjectMapper mapper,
      JavaType type,
      ObjectNode schema,
      ObjectNode definitions,
      ObjectNode tag) {
    this.mapper = mapper;
    this.type = type;
    this.schema = schema;
    this.definitions = definitions;
    this.tag = tag;
  }

  /** Adds what it finds to the schema. */
  void complete(List<BeanPropertyWriter> writers) {
    ObjectNode properties = (ObjectNode) schema.get("properties");
    ArrayNode required = (ArrayNode) schema.get("required");
    tag.fieldNames()
        .forEachRemaining(
            name -> {
              ((ObjectNode) properties.get(name)).set("example", tag.get(name));
              required.add(name);
            });
    List<ObjectNode> samples = readableSamples();
    samples.stream().findFirst().ifPresent(sample -> schema.set("sample", sample));
    Set<String> readable =
        mapper.getDeserializationConfig().introspect(type).findProperties().stream()
            .filter(BeanPropertyDefinition::couldDeserialize)
            .map(BeanPropertyDefinition::getName)
            .collect(Collectors.toSet());
    for (BeanPropertyWriter writer : writers) {
      String name = writer.getName();
      if (writer.isRequired()
          || tag.has(name)
          || !readable.contains(name)
          || !(properties.get(name) instanceof ObjectNode property)) {
        continue;
      }
      List<Object> objects =
          samples.stream()
              .map(sample -> sample.deepCopy().<ObjectNode>without(name))
              .flatMap(sample -> read(sample).stream())
              .toList();
      if (objects.isEmpty() && !samples.isEmpty()) {
        required.add(name);
      } else {
        defaultOf(writer, objects).ifPresent(value -> property.set("default", value));
      }
    }
  }

  /** Two of them, or none if the class refuses all. */
  private List<ObjectNode> readableSamples() {
    List<ObjectNode> samples =
        Stream.of(sample(schema, false, 0), sample(schema, true, 0), Json.object())
            .map(sample -> ((ObjectNode) sample).<ObjectNode>setAll(tag))
            .filter(sample -> read(sample).isPresent())
            .limit(2)
            .toList();
    return samples.size() == 1 ? List.of(samples.get(0), samples.get(0)) : samples;
  }

  private JsonNode sample(JsonNode described, boolean isSecond, int depth) {
    JsonNode of = DocumentSchema.resolve(described, definitions);
    JsonNode example = of.path("example");
    if (isSecond && (example.isNumber() || example.isBoolean() || example.asText().equals("a"))) {
      return Json.tree(example.isNumber() ? 2 : example.isBoolean() ? false : "b");
    }
    if (of.has("enum")) {
      return of.get("enum").path(isSecond ? of.get("enum").size() - 1 : 0);
    }
    if (of.has("anyOf")) {
      return sample(of.get("anyOf").path(0), isSecond, depth);
    }
    if (of.has("items")) {
      return Json.object().arrayNode();
    }
    if (!of.path("type").asText().equals("object") || depth > SAMPLE_DEPTH) {
      return example;
    }
    ObjectNode object = Json.object();
    for (Map.Entry<String, JsonNode> property : Json.members(of.path("properties"))) {
      JsonNode value = sample(property.getValue(), isSecond, depth + 1);
      if (!value.isMissingNode()) {
        object.set(property.getKey(), value);
      }
    }
    return object;
  }

  private Optional<Object> read(ObjectNode sample) {
    try {
      return Optional.ofNullable(
          mapper
              .readerFor(type)
              .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
              .readValue(sample));
    } catch (IOException | RuntimeException e) {
      return Optional.empty();
    }
  }

  private Optional<JsonNode> defaultOf(BeanPropertyWriter writer, List<Object> objects) {
    Set<String> values = new HashSet<>();
    Class<?> raw = writer.getType().getRawClass();
    FieldCodec codec = new FieldCodec(mapper, writer.getType(), writer);
    try {
      for (Object object : objects) {
        Object value = writer.get(object);
        values.add(value == null ? "null" : codec.encode(value));
      }
      if (objects.isEmpty() && raw.isPrimitive()) {
        values.add(codec.encode(ClassUtil.defaultValue(raw)));
      }
    } catch (Exception e) {
      // The getter cannot work with a sample.
      return Optional.empty();
    }
    return values.size() == 1
        ? Optional.of(Json.field("\"default\":" + values.iterator().next()).getValue())
            .filter(value -> !value.isNull() && !mayComeFromClock(value))
        : Optional.empty();
  }

  /** Two readings of a clock can be equal. Numbers may be seconds or milliseconds since 1970. */
  private static boolean mayComeFromClock(JsonNode value) {
    double share = value.asDouble() / System.currentTimeMillis();
    return Math.abs(share - 1) < 0.02
        || Math.abs(share * 1000 - 1) < 0.02
        || DATE.matcher(value.asText()).find()
        || StreamSupport.stream(value.spliterator(), false)
            .anyMatch(DefaultsProbe::mayComeFromClock);
  }
}
