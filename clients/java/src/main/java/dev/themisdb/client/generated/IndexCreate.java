// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An index to create.
 *
 * @param fields the indexed attributes and expressions, in order
 * @param name its name. By default it is derived from the fields; null if absent
 * @param type its type. By default persistent; null if absent
 * @param sparse whether to omit documents with a null or missing field. Default: false; null if
 *     absent
 * @param unique whether no two documents may have the same values in the fields. Null and a missing
 *     field are one value, unless the index is sparse. Only for type {@code persistent}, and not in
 *     time series collections. Default: false; null if absent
 * @param expireAfterS for type {@code ttl}: how many seconds after the timestamp in its single
 *     field a document is deleted. The timestamp is a Unix time in seconds or a finer unit, or an
 *     ISO 8601 string. Default: 0; null if absent
 * @param stored additional attributes stored in the entries, so that queries which the index covers
 *     read no documents; null if absent
 * @param dimensions for type {@code vector}, and required there: the number of elements of each
 *     vector; null if absent
 * @param analyzer for type {@code fulltext}: the analyzer that searches use for the fields.
 *     Default: {@code text_en}; null if absent
 * @param scope where its entries are. By default local; null if absent
 * @param where makes the index partial: only documents that satisfy this AQL condition are indexed,
 *     such as {@code deleted != true}. Only for the types {@code persistent} and {@code ttl}; null
 *     if absent
 * @param expressions whether a field that is a function call or a calculation is an AQL expression,
 *     unless the collection has an attribute of that name. If false, every field is a path.
 *     Default: true; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record IndexCreate(
    List<String> fields,
    @Nullable String name,
    @Nullable IndexType type,
    @Nullable Boolean sparse,
    @Nullable Boolean unique,
    @JsonProperty("expire_after_s") @Nullable Long expireAfterS,
    @Nullable List<String> stored,
    @Nullable Integer dimensions,
    @Nullable String analyzer,
    @Nullable IndexScope scope,
    @Nullable String where,
    @Nullable Boolean expressions) {
  /**
   * Validates required fields and copies lists.
   *
   * @param fields the indexed attributes and expressions, in order
   * @param name its name. By default it is derived from the fields; null if absent
   * @param type its type. By default persistent; null if absent
   * @param sparse whether to omit documents with a null or missing field. Default: false; null if
   *     absent
   * @param unique whether no two documents may have the same values in the fields. Null and a
   *     missing field are one value, unless the index is sparse. Only for type {@code persistent},
   *     and not in time series collections. Default: false; null if absent
   * @param expireAfterS for type {@code ttl}: how many seconds after the timestamp in its single
   *     field a document is deleted. The timestamp is a Unix time in seconds or a finer unit, or an
   *     ISO 8601 string. Default: 0; null if absent
   * @param stored additional attributes stored in the entries, so that queries which the index
   *     covers read no documents; null if absent
   * @param dimensions for type {@code vector}, and required there: the number of elements of each
   *     vector; null if absent
   * @param analyzer for type {@code fulltext}: the analyzer that searches use for the fields.
   *     Default: {@code text_en}; null if absent
   * @param scope where its entries are. By default local; null if absent
   * @param where makes the index partial: only documents that satisfy this AQL condition are
   *     indexed, such as {@code deleted != true}. Only for the types {@code persistent} and {@code
   *     ttl}; null if absent
   * @param expressions whether a field that is a function call or a calculation is an AQL
   *     expression, unless the collection has an attribute of that name. If false, every field is a
   *     path. Default: true; null if absent
   */
  public IndexCreate {
    fields = List.copyOf(fields);
    stored = stored == null ? null : List.copyOf(stored);
  }
}
