package dev.themisdb.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.errors.ConfigurationException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Changes that the server applies to a document atomically. Each field may be changed once. Mutable
 * and not thread-safe.
 *
 * <pre>{@code
 * users.update("ida", new Update().set("phone", null).inc("logins", 1).push("tags", "new"));
 * }</pre>
 */
public final class Update {

  private static final Pattern ANY_OPERATOR = Pattern.compile("\\$.*");
  private static final Pattern MODIFIER = Pattern.compile("\\$each");
  private static final Pattern CONDITION =
      Pattern.compile(
          "\\$(each|eq|ne|[gl]te?|n?in|not|and|n?or|exists|has|all|size|elemMatch|regex"
              + "|i?contains|startsWith|type|mod)");

  private final Map<String, Map<String, @Nullable Object>> operators = new LinkedHashMap<>();
  private final List<String> removed = new ArrayList<>();

  /** Creates an update without changes. */
  public Update() {}

  /**
   * Sets a field. Null is stored as null.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return this update
   */
  public Update set(String field, @Nullable Object value) {
    return add("set", field, value);
  }

  /**
   * Sets a field only if an upsert creates the document.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return this update
   */
  public Update setOnInsert(String field, @Nullable Object value) {
    return add("set_on_insert", field, value);
  }

  /**
   * Adds to a number exactly. A missing or null field counts as 0.
   *
   * @param field the field name or dotted path
   * @param amount the amount, which may be negative
   * @return this update
   */
  public Update inc(String field, Number amount) {
    return add("inc", field, amount);
  }

  /**
   * Sets a field if the value is less than the current one.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return this update
   */
  public Update min(String field, Object value) {
    return add("min", field, value);
  }

  /**
   * Sets a field if the value is greater than the current one.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return this update
   */
  public Update max(String field, Object value) {
    return add("max", field, value);
  }

  /**
   * Appends a value to an array.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return this update
   */
  public Update push(String field, @Nullable Object value) {
    rejectOperators(MODIFIER, value, "pushAll");
    return pushAll(field, Collections.singletonList(value));
  }

  /**
   * Appends each value to an array.
   *
   * @param field the field name or dotted path
   * @param values the values
   * @return this update
   */
  public Update pushAll(String field, Collection<?> values) {
    return add("push", field, Map.of("$each", new ArrayList<>(values)));
  }

  /**
   * Inserts values into an array, and then sorts or shortens it.
   *
   * @param field the field name or dotted path
   * @param values the values
   * @param modifiers {@code $position}, {@code $sort} and {@code $slice}, as in {@code
   *     Map.of("$slice", -10)}
   * @return this update
   */
  public Update pushAll(String field, Collection<?> values, Map<String, ?> modifiers) {
    if (modifiers.get("$sort") instanceof Map<?, ?> sort) {
      FindOptions.requireOrder(sort);
    }
    Map<String, Object> operand = new TreeMap<>(modifiers);
    operand.put("$each", new ArrayList<>(values));
    return add("push", field, operand);
  }

  /**
   * Appends a value to an array unless already present.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return this update
   */
  public Update addToSet(String field, @Nullable Object value) {
    rejectOperators(MODIFIER, value, "addToSetAll");
    return addToSetAll(field, Collections.singletonList(value));
  }

  /**
   * Appends each value to an array unless already present.
   *
   * @param field the field name or dotted path
   * @param values the values
   * @return this update
   */
  public Update addToSetAll(String field, Collection<?> values) {
    return add("add_to_set", field, Map.of("$each", new ArrayList<>(values)));
  }

  /**
   * Removes all occurrences of a value from an array. If arrays are matched by elements, a map
   * removes every object that has its entries.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return this update
   */
  public Update pull(String field, @Nullable Object value) {
    rejectOperators(CONDITION, value, "pullWhere for a condition, or pullAll for values");
    if (value instanceof Pattern) {
      return pullWhere(field, Map.of("$regex", value));
    }
    boolean isPlainMap = value instanceof Map<?, ?> && !hasName(ANY_OPERATOR, value);
    return isPlainMap
        ? add("pull", field, value)
        : pullAll(field, Collections.singletonList(value));
  }

  /**
   * Removes the elements of an array that meet a condition.
   *
   * @param field the field name or dotted path
   * @param condition a filter on their attributes, or operators such as {@code Map.of("$lt", 5)}
   * @return this update
   */
  public Update pullWhere(String field, Map<String, ?> condition) {
    boolean hasOperator = condition.keySet().stream().anyMatch(name -> name.startsWith("$"));
    return add("pull", field, hasOperator ? condition : Map.of("$and", List.of(condition)));
  }

  /**
   * Removes all occurrences of each value from an array.
   *
   * @param field the field name or dotted path
   * @param values the values
   * @return this update
   */
  public Update pullAll(String field, Collection<?> values) {
    return add("pull", field, Map.of("$each", new ArrayList<>(values)));
  }

  /**
   * Removes a field.
   *
   * @param field the field name or dotted path
   * @return this update
   */
  public Update unset(String field) {
    removed.add(field);
    return this;
  }

  /**
   * Whether no change has been added. The server rejects an empty update.
   *
   * @return true if empty
   */
  public boolean isEmpty() {
    return operators.isEmpty() && removed.isEmpty();
  }

  Map<String, ?> toWire() {
    Map<String, Object> changes = new LinkedHashMap<>(operators);
    if (!removed.isEmpty()) {
      changes.put("unset", removed);
    }
    return changes;
  }

  private static void rejectOperators(Pattern operators, @Nullable Object value, String remedy) {
    if (hasName(operators, value)) {
      throw new ConfigurationException(
          "the operators in a value would not be applied: use " + remedy);
    }
  }

  private static boolean hasName(Pattern names, @Nullable Object value) {
    if (value instanceof Collection<?> elements) {
      return elements.stream().anyMatch(element -> hasName(names, element));
    }
    Map<@Nullable Object, @Nullable Object> members = new LinkedHashMap<>();
    if (value instanceof JsonNode tree) {
      tree.fieldNames().forEachRemaining(name -> members.put(name, tree.get(name)));
    } else if (value instanceof Map<?, ?> map) {
      members.putAll(map);
    }
    return members.entrySet().stream()
        .anyMatch(
            member ->
                names.matcher(String.valueOf(member.getKey())).matches()
                    || hasName(names, member.getValue()));
  }

  private Update add(String operator, String field, @Nullable Object value) {
    Map<String, @Nullable Object> fields =
        operators.computeIfAbsent(operator, unused -> new LinkedHashMap<>());
    if (fields.containsKey(field)) {
      throw new ConfigurationException(
          "an update must change a field only once, got " + operator + " of '" + field + "' twice");
    }
    fields.put(field, value);
    return this;
  }
}
