// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An index to create.
 *
 * @param fields the attributes by which documents are to be found, the first one first
 * @param name its name. By default it is made of the fields; null if absent
 * @param type its type. By default persistent; null if absent
 * @param sparse whether documents are left out in which a field is null or missing. By default they
 *     are not; null if absent
 * @param unique whether no two documents may have the same values. Only false is accepted by now:
 *     such an index would need writes that are atomic over shards. Keys are unique; a value that
 *     must be, can be part of the key; null if absent
 * @param expireAfterS for type {@code ttl}: how many seconds after the moment in its one field a
 *     document is deleted. The moment is a number of seconds since 1970, or a date as text (ISO
 *     8601). By default 0; null if absent
 * @param stored further attributes that the entries carry, so that a query which needs no others
 *     reads no documents; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record IndexCreate(
    List<String> fields,
    @Nullable String name,
    @Nullable IndexType type,
    @Nullable Boolean sparse,
    @Nullable Boolean unique,
    @JsonProperty("expire_after_s") @Nullable Long expireAfterS,
    @Nullable List<String> stored) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param fields the attributes by which documents are to be found, the first one first
   * @param name its name. By default it is made of the fields; null if absent
   * @param type its type. By default persistent; null if absent
   * @param sparse whether documents are left out in which a field is null or missing. By default
   *     they are not; null if absent
   * @param unique whether no two documents may have the same values. Only false is accepted by now:
   *     such an index would need writes that are atomic over shards. Keys are unique; a value that
   *     must be, can be part of the key; null if absent
   * @param expireAfterS for type {@code ttl}: how many seconds after the moment in its one field a
   *     document is deleted. The moment is a number of seconds since 1970, or a date as text (ISO
   *     8601). By default 0; null if absent
   * @param stored further attributes that the entries carry, so that a query which needs no others
   *     reads no documents; null if absent
   */
  public IndexCreate {
    fields = List.copyOf(fields);
    stored = stored == null ? null : List.copyOf(stored);
  }
}
