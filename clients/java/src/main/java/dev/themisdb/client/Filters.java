package dev.themisdb.client;

import dev.themisdb.client.core.FilterEncoding;
import dev.themisdb.client.generated.ArrayMatching;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds filters for {@code find}, {@code count}, {@code updateWhere} and {@code deleteWhere}.
 *
 * <pre>{@code
 * users.find(and(gte("age", 18), eq("address.city", "Bonn")));
 * }</pre>
 *
 * <p>A filter is a plain map, so {@code Map.of("age", Map.of("$gte", 18))} works too. Values passed
 * to these methods are never interpreted as operators.
 */
public final class Filters {

  private Filters() {}

  /**
   * Matches if a field equals a value. Null also matches a missing field.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return the filter
   */
  public static Map<String, Object> eq(String field, @Nullable Object value) {
    return condition(field, "$eq", value);
  }

  /**
   * Matches if a field differs from a value.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return the filter
   */
  public static Map<String, Object> ne(String field, @Nullable Object value) {
    return condition(field, "$ne", value);
  }

  /**
   * Matches if a field is greater than a value.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return the filter
   */
  public static Map<String, Object> gt(String field, Object value) {
    return condition(field, "$gt", value);
  }

  /**
   * Matches if a field is greater than or equal to a value.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return the filter
   */
  public static Map<String, Object> gte(String field, Object value) {
    return condition(field, "$gte", value);
  }

  /**
   * Matches if a field is less than a value.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return the filter
   */
  public static Map<String, Object> lt(String field, Object value) {
    return condition(field, "$lt", value);
  }

  /**
   * Matches if a field is less than or equal to a value.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return the filter
   */
  public static Map<String, Object> lte(String field, Object value) {
    return condition(field, "$lte", value);
  }

  /**
   * Matches if a field is an array that contains a value.
   *
   * @param field the field name or dotted path
   * @param value the value
   * @return the filter
   */
  public static Map<String, Object> has(String field, @Nullable Object value) {
    return condition(field, "$has", value);
  }

  /**
   * Matches if a field equals one of the values.
   *
   * @param field the field name or dotted path
   * @param values the values
   * @return the filter
   */
  public static Map<String, Object> in(String field, Collection<?> values) {
    return condition(field, "$in", new ArrayList<>(values));
  }

  /**
   * Matches if a field equals none of the values.
   *
   * @param field the field name or dotted path
   * @param values the values
   * @return the filter
   */
  public static Map<String, Object> nin(String field, Collection<?> values) {
    return condition(field, "$nin", new ArrayList<>(values));
  }

  /**
   * Matches if a field is an array that contains all of the values.
   *
   * @param field the field name or dotted path
   * @param values the values
   * @return the filter
   */
  public static Map<String, Object> all(String field, Collection<?> values) {
    return condition(field, "$all", new ArrayList<>(values));
  }

  /**
   * Matches if a field contains a substring.
   *
   * @param field the field name or dotted path
   * @param text the literal text
   * @return the filter
   */
  public static Map<String, Object> contains(String field, String text) {
    return condition(field, "$contains", text);
  }

  /**
   * Matches if a field contains a substring, ignoring case.
   *
   * @param field the field name or dotted path
   * @param text the literal text
   * @return the filter
   */
  public static Map<String, Object> containsIgnoreCase(String field, String text) {
    return condition(field, "$icontains", text);
  }

  /**
   * Matches if a field starts with a prefix.
   *
   * @param field the field name or dotted path
   * @param text the literal text
   * @return the filter
   */
  public static Map<String, Object> startsWith(String field, String text) {
    return condition(field, "$startsWith", text);
  }

  /**
   * Matches by the presence of a field.
   *
   * @param field the field name or dotted path
   * @param present whether the field must be present or absent
   * @return the filter
   */
  public static Map<String, Object> exists(String field, boolean present) {
    return condition(field, "$exists", present);
  }

  /**
   * Matches if a field is an array of a given length.
   *
   * @param field the field name or dotted path
   * @param length the number of elements
   * @return the filter
   */
  public static Map<String, Object> size(String field, int length) {
    return condition(field, "$size", length);
  }

  /**
   * Matches if a field is an array with an element that matches a filter.
   *
   * @param field the field name or dotted path
   * @param filter the conditions on one element
   * @return the filter
   */
  public static Map<String, Object> elemMatch(String field, Map<String, ?> filter) {
    return condition(field, "$elemMatch", filter);
  }

  /**
   * Negates a filter.
   *
   * @param filter the conditions
   * @return the filter
   */
  public static Map<String, Object> not(Map<String, ?> filter) {
    return Map.of("$not", filter);
  }

  /**
   * Matches if all filters match.
   *
   * @param filters the conditions
   * @return the filter
   */
  @SafeVarargs
  @SuppressWarnings("varargs") // the array is only copied
  public static Map<String, Object> and(Map<String, ?>... filters) {
    return and(List.of(filters));
  }

  /**
   * Matches if all filters match.
   *
   * @param filters the conditions
   * @return the filter
   */
  public static Map<String, Object> and(List<? extends Map<String, ?>> filters) {
    return Map.of("$and", List.copyOf(filters));
  }

  /**
   * Matches if any filter matches.
   *
   * @param filters the conditions
   * @return the filter
   */
  @SafeVarargs
  @SuppressWarnings("varargs") // the array is only copied
  public static Map<String, Object> or(Map<String, ?>... filters) {
    return or(List.of(filters));
  }

  /**
   * Matches if any filter matches.
   *
   * @param filters the conditions
   * @return the filter
   */
  public static Map<String, Object> or(List<? extends Map<String, ?>> filters) {
    return Map.of("$or", List.copyOf(filters));
  }

  /**
   * Matches if no filter matches.
   *
   * @param filters the conditions
   * @return the filter
   */
  @SafeVarargs
  @SuppressWarnings("varargs") // the array is only copied
  public static Map<String, Object> nor(Map<String, ?>... filters) {
    return Map.of("$nor", List.of(filters));
  }

  /**
   * Matches if a field is a string that has a match of a regular expression.
   *
   * @param field the field name or dotted path
   * @param pattern the regular expression
   * @return the filter
   */
  public static Map<String, Object> regex(String field, Pattern pattern) {
    return condition(field, "$regex", pattern);
  }

  /**
   * Chooses how one call matches arrays; by default it matches their elements. The result cannot be
   * nested in another filter.
   *
   * @param arrays the choice
   * @param filter the conditions
   * @return the filter
   */
  public static Map<String, Object> matching(ArrayMatching arrays, Map<String, ?> filter) {
    Map<String, Object> chosen = new LinkedHashMap<>(filter);
    chosen.put(FilterEncoding.MATCHING, arrays);
    return Collections.unmodifiableMap(chosen);
  }

  private static Map<String, Object> condition(
      String field, String operator, @Nullable Object value) {
    return Map.of(field, Collections.singletonMap(operator, value));
  }
}
