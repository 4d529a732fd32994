package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.themisdb.client.Filters;
import dev.themisdb.client.core.FieldResolver.Field;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.generated.ArrayMatching;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Gives the names and values in a filter, an update or a patch the form that they have in
 * documents.
 */
final class OperandEncoder {

  private final Json json;
  private final Field root;

  OperandEncoder(Json json, TypeReference<?> type) {
    this.json = json;
    this.root = json.fields.root(type.getType());
  }

  String path(String path) {
    return json.fields.path(root, path).stored();
  }

  /** Translates paths, each with an optional minus sign. */
  List<String> paths(Collection<?> paths) {
    List<String> stored = new ArrayList<>();
    for (Object each : paths) {
      if (!(each instanceof CharSequence)) {
        throw new ConfigurationException("a path must be a string, got " + each);
      }
      String sign = each.toString().startsWith("-") ? "-" : "";
      stored.add(sign + path(each.toString().substring(sign.length())));
    }
    return stored;
  }

  /** Translates the path of an index, in which {@code [*]} expands an array. */
  String indexPath(String path) {
    StringJoiner stored = new StringJoiner(".");
    Field field = root;
    for (String step : path.split("\\.", -1)) {
      String name = withoutPositions(step);
      field = json.fields.path(field, name);
      stored.add(field.stored() + step.substring(name.length()));
    }
    return stored.toString();
  }

  /** The field at a path that may enter arrays. */
  Field field(String path) {
    return json.fields.path(root, withoutPositions(path));
  }

  private static String withoutPositions(String path) {
    return path.replaceAll("\\[(\\*|\\d+)]", "");
  }

  Map<String, ?> projection(Map<?, ?> projection) {
    return members(root, projection, true, (field, value) -> value);
  }

  Map<String, ?> filter(Map<?, ?> filter) {
    return members(root, FilterEncoding.conditions(filter), true, this::condition);
  }

  /** Like {@link #filter}, but keeps the filter's own array matching. */
  Map<String, ?> filterWithMatching(Map<?, ?> filter) {
    return filter.get(FilterEncoding.MATCHING) instanceof ArrayMatching own
        ? Filters.matching(own, filter(filter))
        : filter(filter);
  }

  Map<String, ?> patch(Map<?, ?> changes) {
    return members(root, changes, false, this::value);
  }

  Map<String, ?> changes(Map<String, ?> operators) {
    Map<String, Object> stored = new LinkedHashMap<>();
    operators.forEach((operator, operand) -> stored.put(operator, change(operator, operand)));
    return stored;
  }

  private Object change(String operator, Object operand) {
    if (!(operand instanceof Map<?, ?> byPath)) {
      return paths((Collection<?>) operand);
    }
    return switch (operator) {
      case "pull" -> members(root, FilterEncoding.conditions(byPath), true, this::nested);
      case "push", "add_to_set" -> members(root, byPath, true, this::nested);
      case "inc" -> members(root, byPath, true, this::amount);
      case "min", "max" ->
          members(
              root,
              byPath,
              true,
              (field, value) ->
                  value instanceof Number ? value(field, value) : bound(field, value));
      default -> members(root, byPath, true, this::value);
    };
  }

  @FunctionalInterface
  private interface Conversion {
    @Nullable Object apply(Field field, @Nullable Object value);
  }

  /** Converts the members of an expression, which are paths and operators, or of a plain object. */
  private Map<String, ?> members(
      Field parent, Map<?, ?> members, boolean isExpression, Conversion conversion) {
    Map<String, @Nullable Object> stored = new LinkedHashMap<>();
    for (Map.Entry<?, ?> member : members.entrySet()) {
      String name = String.valueOf(member.getKey());
      if (isExpression && name.startsWith("$")) {
        stored.put(name, operand(parent, name, member.getValue()));
        continue;
      }
      Field field =
          isExpression ? json.fields.path(parent, name) : json.fields.member(parent, name);
      if (stored.containsKey(field.stored())) {
        throw new ConfigurationException(
            "'" + field.stored() + "' is given both by its Java name and by its stored name");
      }
      stored.put(field.stored(), conversion.apply(field, member.getValue()));
    }
    return stored;
  }

  private @Nullable Object operand(Field field, String operator, @Nullable Object operand) {
    return switch (operator) {
      case "$and", "$or", "$nor" -> each(field, operand, this::nested);
      case "$not", "$elemMatch" -> nested(field, operand);
      case "$eq", "$ne", "$has" -> value(field, operand);
      case "$gt", "$gte", "$lt", "$lte" -> bound(field, operand);
      case "$in", "$nin", "$all" -> each(field, operand, this::condition);
      case "$each" -> each(field, operand, this::value);
      case "$sort" ->
          operand instanceof Map<?, ?> sort
              ? members(field, sort, true, (path, direction) -> direction)
              : operand;
      default -> operand;
    };
  }

  private static @Nullable Object each(
      Field field, @Nullable Object values, Conversion conversion) {
    return values instanceof Collection<?> elements
        ? elements.stream().map(element -> conversion.apply(field, element)).toList()
        : values;
  }

  private @Nullable Object nested(Field field, @Nullable Object filter) {
    return filter instanceof Map<?, ?> map && hasNames(map)
        ? members(field, map, true, this::condition)
        : filter;
  }

  private @Nullable Object condition(Field field, @Nullable Object value) {
    boolean hasOperators =
        value instanceof Map<?, ?> map
            && map.keySet().stream().anyMatch(name -> String.valueOf(name).startsWith("$"));
    return hasOperators ? nested(field, value) : value(field, value);
  }

  private static boolean hasNames(Map<?, ?> map) {
    return map.keySet().stream().allMatch(String.class::isInstance);
  }

  /** The server adds a number also to a number that is stored as a string. */
  private @Nullable Object amount(Field field, @Nullable Object value) {
    Object stored = value(field, value);
    return isText(stored) ? value : stored;
  }

  private @Nullable Object value(Field field, @Nullable Object value) {
    if (value == null || field.codecs().isEmpty() || Json.isTree(value.getClass())) {
      return value;
    }
    Object given = value instanceof Object[] array ? Arrays.asList(array) : value;
    boolean isOpaqueContainer =
        field.codecs().stream().anyMatch(codec -> codec.isOpaque() && codec.type.isContainerType());
    if (!isOpaqueContainer && given instanceof Collection) {
      return each(field, given, this::value);
    }
    if (!isOpaqueContainer && given instanceof Map<?, ?> map && hasNames(map)) {
      return members(field, map, false, this::value);
    }
    Set<String> forms = new HashSet<>();
    try {
      for (FieldCodec codec : field.codecs()) {
        Object typed = codec.accept(given);
        if (typed == null) {
          typed = codec.convertNumber(given);
        }
        if (typed != null) {
          forms.add(codec.encode(typed));
        }
      }
    } catch (IOException | RuntimeException e) {
      throw unencodable(field, e);
    }
    if (forms.size() > 1 && hasOwnFormat(field)) {
      throw new ConfigurationException(
          "subtypes store '"
              + field.stored()
              + "' in different formats: use the collection with one subtype");
    }
    if (forms.size() == 1) {
      return new RawValue(forms.iterator().next());
    }
    if (hasOwnFormat(field)) {
      throw new ConfigurationException(
          "'"
              + field.stored()
              + "' has its own format, so its value must be a "
              + field.codecs().get(0).type.toCanonical()
              + " or the stored JsonNode, got "
              + given.getClass().getSimpleName());
    }
    return value;
  }

  private static boolean hasOwnFormat(Field field) {
    return field.codecs().stream().anyMatch(FieldCodec::hasOwnFormat);
  }

  /** Encodes a value that the server compares by order. */
  private @Nullable Object bound(Field field, @Nullable Object value) {
    Object stored = value(field, value);
    if (value != null && isText(stored) && !sortsAsText(field, value)) {
      throw unordered("'" + field.stored() + "'", value);
    }
    return stored;
  }

  private boolean isText(@Nullable Object value) {
    return json.expression(value).toString().startsWith("\"");
  }

  private boolean sortsAsText(Field field, Object value) {
    if (value instanceof Duration || value instanceof Number || value instanceof byte[]) {
      return false;
    }
    try {
      for (FieldCodec codec : field.codecs()) {
        if (codec.accept(value) != null && !codec.keepsOrder(value)) {
          return false;
        }
      }
      return true;
    } catch (IOException | RuntimeException e) {
      throw unencodable(field, e);
    }
  }

  /** The refusal of a comparison whose result would be wrong. */
  static ConfigurationException unordered(String subject, Object value) {
    return new ConfigurationException(
        subject
            + " is a "
            + value.getClass().getSimpleName()
            + " that is stored as text in another order, so comparing it gives wrong results:"
            + " store a number or an ISO 8601 time, as the SDK does by default");
  }

  private static EncodingException unencodable(Field field, Exception cause) {
    return new EncodingException(
        "the value for '" + field.stored() + "' cannot be encoded: " + cause.getMessage(), cause);
  }
}
