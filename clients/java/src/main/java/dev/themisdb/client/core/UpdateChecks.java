package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.FieldResolver.Field;
import dev.themisdb.client.errors.EncodingException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

/** Refuses an update or a patch that would store what the collection's type cannot read. */
final class UpdateChecks {

  /**
   * A stored path, and the codecs of the value there: one for each subtype, and none if any will
   * do.
   */
  private record Target(String path, Field field, List<FieldCodec> codecs) {}

  private static final int MANY_ELEMENTS = 32;
  private static final Set<Class<?>> NARROW_INTEGERS =
      Set.of(byte.class, Byte.class, short.class, Short.class);

  private final Json json;
  private final TypeReference<?> type;
  private final DocumentSchema declared;
  private final Target root;

  private UpdateChecks(Json json, TypeReference<?> type) {
    this.json = json;
    this.type = type;
    this.declared = json.declared(type);
    this.root = new Target("", json.fields.root(type.getType()), List.of());
  }

  /**
   * Checks update operators in their stored form; throws EncodingException. Returns whether the
   * class may still refuse the result, depending on what is stored.
   */
  static boolean ofOperators(Json json, TypeReference<?> type, JsonNode changes) {
    if (!json.declared(type).isTyped()) {
      return false;
    }
    boolean mayNotFit = false;
    UpdateChecks checks = new UpdateChecks(json, type);
    for (Map.Entry<String, JsonNode> operator :
        Json.members(json.document(new Json.Encoded(Json.encodeModel(changes))))) {
      if (operator.getKey().equals("unset")) {
        operator.getValue().forEach(path -> checks.removal(checks.at(path.asText())));
      }
      for (Map.Entry<String, JsonNode> change : Json.members(operator.getValue())) {
        Target target = checks.at(change.getKey());
        checks.operand(operator.getKey(), target, change.getValue());
        mayNotFit =
            mayNotFit
                || checks.isRefusedInSample(
                    target.path, checks.result(operator.getKey(), target, change.getValue()));
      }
    }
    return mayNotFit;
  }

  /** Checks a merge patch in its stored form; throws EncodingException. */
  static void ofPatch(Json json, TypeReference<?> type, Json.Encoded patch) {
    if (json.declared(type).isTyped()) {
      UpdateChecks checks = new UpdateChecks(json, type);
      checks.merge(checks.root, json.document(patch));
    }
  }

  private void operand(String operator, Target target, JsonNode value) {
    switch (operator) {
      case "set", "set_on_insert", "min", "max" -> value(target, value);
      case "push", "add_to_set" -> value(target, value.path("$each"));
      case "inc" -> amount(target, value);
      default -> {}
    }
  }

  /** A value that an operator could leave, as far out as the field's type goes. */
  private JsonNode result(String operator, Target target, JsonNode operand) {
    return switch (operator) {
      case "inc" -> {
        boolean isNarrow =
            target.codecs.stream()
                .map(codec -> codec.unwrapped().type.getRawClass())
                .anyMatch(NARROW_INTEGERS::contains);
        int far = isNarrow ? Byte.MAX_VALUE : Integer.MAX_VALUE;
        yield Json.tree(operand.asDouble() < 0 ? -far : far);
      }
      case "push", "add_to_set" -> {
        ArrayNode many = Json.object().arrayNode();
        for (int round = 0; round < MANY_ELEMENTS && many.size() < MANY_ELEMENTS; round++) {
          operand.path("$each").forEach(many::add);
        }
        yield many;
      }
      case "pull" -> Json.object().arrayNode();
      default -> operand;
    };
  }

  /** Tries a value in a sample document, and also in one that lacks the object which has it. */
  private boolean isRefusedInSample(String path, JsonNode value) {
    ObjectNode sample = declared.sample().orElse(null);
    if (sample == null) {
      return false;
    }
    String[] names = path.split("\\.", -1);
    if (!isReadableWith(sample, names, value)) {
      return true;
    }
    return names.length > 1
        && !declared.requires(names[0])
        && !isReadableWith(sample.without(names[0]), names, value);
  }

  private boolean isReadableWith(ObjectNode sample, String[] names, JsonNode value) {
    ObjectNode parent = sample;
    for (String name : Arrays.asList(names).subList(0, names.length - 1)) {
      if (parent.path(name).isArray()) {
        // The update names an element that is there, and its value has been checked.
        return true;
      }
      parent = parent.get(name) instanceof ObjectNode known ? known : parent.putObject(name);
    }
    parent.set(names[names.length - 1], value);
    return json.decoder.canRead(sample, type);
  }

  private void merge(Target parent, JsonNode patch) {
    for (Map.Entry<String, JsonNode> member : Json.members(patch)) {
      Target target = member(parent, member.getKey());
      JsonNode value = member.getValue();
      if (value.isNull()) {
        removal(target);
      } else if (value.isObject() && declared.isObject(target.path)) {
        merge(target, value);
      } else if (!value.isObject() || target.codecs.stream().noneMatch(UpdateChecks::mayBeObject)) {
        value(target, value);
      }
    }
  }

  /** Whether a part of an object could be valid once it is merged. */
  private static boolean mayBeObject(FieldCodec codec) {
    JavaType held = codec.unwrapped().type;
    return codec.hasOwnReader()
        || held.isMapLikeType()
        || !(held.isContainerType()
            || held.isEnumType()
            || held.isPrimitive()
            || held.getRawClass().getName().startsWith("java."));
  }

  private void removal(Target target) {
    if (declared.requires(target.path)) {
      throw refusal(target, "it is required");
    }
  }

  /** A constructor that refuses the amount, such as a negative one, may still take the sum. */
  private void amount(Target target, JsonNode amount) {
    check(
        target,
        amount,
        codec -> {
          try {
            var unused = json.decoder.operand(amount, codec);
            return true;
          } catch (ValueInstantiationException e) {
            return true;
          }
        });
  }

  private void value(Target target, JsonNode value) {
    if (value.isNull()) {
      if (!declared.isNullable(target.path)) {
        removal(target);
      }
      if (target.codecs.stream().anyMatch(codec -> codec.type.isPrimitive())) {
        throw refusal(target, "it cannot be null");
      }
      return;
    }
    check(
        target,
        value,
        codec -> {
          Object read = json.decoder.operand(value, codec);
          return read != null
              && hasSameTypes(value, Json.field("\"value\":" + codec.encode(read)).getValue());
        });
  }

  @FunctionalInterface
  private interface Fit {
    boolean test(FieldCodec codec) throws IOException;
  }

  private void check(Target target, JsonNode value, Fit fit) {
    String reason = null;
    for (FieldCodec codec : target.codecs) {
      try {
        if (fit.test(codec)) {
          return;
        }
        reason =
            "the "
                + value.getNodeType().name().toLowerCase(Locale.ROOT)
                + " value is not how "
                + codec.type.toCanonical()
                + " is stored";
      } catch (InvalidDefinitionException e) {
        // The field is only written, so no value makes it unreadable.
        return;
      } catch (IOException | RuntimeException e) {
        reason = TypedDecoder.describe(e, value);
      }
    }
    if (reason != null) {
      throw refusal(target, reason);
    }
  }

  /** Jackson reads "5" as a number and 5 as a string, but filters and other SDKs do not. */
  private static boolean hasSameTypes(JsonNode given, JsonNode usual) {
    if (given.isNull() || usual.isNull() || usual.isMissingNode()) {
      return true;
    }
    if (given.getNodeType() != usual.getNodeType()) {
      return false;
    }
    for (Map.Entry<String, JsonNode> member : Json.members(given)) {
      if (!hasSameTypes(member.getValue(), usual.path(member.getKey()))) {
        return false;
      }
    }
    // A set may have another order.
    return !given.isArray()
        || IntStream.range(0, given.size())
            .allMatch(
                at ->
                    hasSameTypes(given.get(at), usual.path(at))
                        || StreamSupport.stream(usual.spliterator(), false)
                            .anyMatch(other -> hasSameTypes(given.get(at), other)));
  }

  private Target at(String path) {
    Target target = root;
    for (String name : path.split("\\.", -1)) {
      target = member(target, name);
    }
    return target;
  }

  private Target member(Target parent, String name) {
    Field field = json.fields.member(parent.field, name);
    List<FieldCodec> elements =
        parent.codecs.stream().map(FieldCodec::element).filter(Objects::nonNull).toList();
    boolean isIndex = !elements.isEmpty() && name.chars().allMatch(Character::isDigit);
    List<FieldCodec> codecs =
        isIndex ? elements : field.codecs().stream().filter(FieldCodec::isWhole).toList();
    return new Target(parent.path.isEmpty() ? name : parent.path + "." + name, field, codecs);
  }

  private EncodingException refusal(Target target, String reason) {
    return new EncodingException(
        "the change of '"
            + target.path
            + "' is not sent, because "
            + type.getType().getTypeName()
            + " could not read the result: "
            + reason,
        null,
        target.path);
  }
}
