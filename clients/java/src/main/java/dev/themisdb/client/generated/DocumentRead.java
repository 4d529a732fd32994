// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A read by filter. {@code limit} and {@code after} are for {@code find} only, and {@code count}
 * and {@code translate} take only the filter.
 *
 * @param op what to do
 * @param namespace the namespace. Default: {@code default}; null if absent
 * @param collection the collection
 * @param filter the conditions, such as {@code {"age": {"$gte": 18}}}. Default: all documents; null
 *     if absent
 * @param sort the paths to sort by; a leading {@code -} means descending. {@code _key} breaks ties;
 *     null if absent
 * @param limit the size of the page. Default: all matches; null if absent
 * @param fields the paths to return besides {@code _key}. Default: whole documents; null if absent
 * @param after the {@code next} of the previous page, which had the same filter and sort; null if
 *     absent
 * @param consistency the read consistency level. Default: strong; null if absent
 * @param maxLagMs with bounded consistency, how far behind a replica may be, in milliseconds.
 *     Default: 5000; null if absent
 * @param arrayMatching how the filter matches arrays. Default: elements; null if absent
 * @param skip the number of matches to leave out first, counted from {@code after}. Default: 0;
 *     null if absent
 * @param projection instead of {@code fields}: by path, 1 to include it, 0 to exclude it, or a
 *     {@code $slice} of a count or of {@code [start, count]}; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DocumentRead(
    DocumentReadOp op,
    @Nullable String namespace,
    String collection,
    @Nullable ObjectNode filter,
    @Nullable List<String> sort,
    @Nullable Integer limit,
    @Nullable List<String> fields,
    @Nullable String after,
    @Nullable ReadLevel consistency,
    @JsonProperty("max_lag_ms") @Nullable Long maxLagMs,
    @JsonProperty("array_matching") @Nullable ArrayMatching arrayMatching,
    @Nullable Integer skip,
    @Nullable ObjectNode projection) {
  /**
   * Validates required fields and copies lists.
   *
   * @param op what to do
   * @param namespace the namespace. Default: {@code default}; null if absent
   * @param collection the collection
   * @param filter the conditions, such as {@code {"age": {"$gte": 18}}}. Default: all documents;
   *     null if absent
   * @param sort the paths to sort by; a leading {@code -} means descending. {@code _key} breaks
   *     ties; null if absent
   * @param limit the size of the page. Default: all matches; null if absent
   * @param fields the paths to return besides {@code _key}. Default: whole documents; null if
   *     absent
   * @param after the {@code next} of the previous page, which had the same filter and sort; null if
   *     absent
   * @param consistency the read consistency level. Default: strong; null if absent
   * @param maxLagMs with bounded consistency, how far behind a replica may be, in milliseconds.
   *     Default: 5000; null if absent
   * @param arrayMatching how the filter matches arrays. Default: elements; null if absent
   * @param skip the number of matches to leave out first, counted from {@code after}. Default: 0;
   *     null if absent
   * @param projection instead of {@code fields}: by path, 1 to include it, 0 to exclude it, or a
   *     {@code $slice} of a count or of {@code [start, count]}; null if absent
   */
  public DocumentRead {
    Objects.requireNonNull(op, "op");
    Objects.requireNonNull(collection, "collection");
    sort = sort == null ? null : List.copyOf(sort);
    fields = fields == null ? null : List.copyOf(fields);
  }
}
