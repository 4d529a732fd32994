// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A foreign key: attributes that hold the key of a parent document, or the values of its primary
 * key. If one of them is null or missing, the document refers to nothing. An index on them is
 * created unless there is one.
 *
 * @param fields the referring attributes: one, or one for each attribute of a compound primary key
 * @param references the parent collection; it may be the same one
 * @param referencedFields the parent's attribute for each of {@code fields}. They must make up its
 *     primary key, which is the default; null if absent
 * @param onDelete what the delete of a parent does. By default restrict; null if absent
 * @param name its name. By default it is derived from the fields; null if absent
 * @param validated ignored, so that a foreign key can be set as it was read; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ForeignKeyDefinition(
    List<String> fields,
    String references,
    @JsonProperty("referenced_fields") @Nullable List<String> referencedFields,
    @JsonProperty("on_delete") @Nullable OnDelete onDelete,
    @Nullable String name,
    @Nullable Boolean validated) {
  /**
   * Validates required fields and copies lists.
   *
   * @param fields the referring attributes: one, or one for each attribute of a compound primary
   *     key
   * @param references the parent collection; it may be the same one
   * @param referencedFields the parent's attribute for each of {@code fields}. They must make up
   *     its primary key, which is the default; null if absent
   * @param onDelete what the delete of a parent does. By default restrict; null if absent
   * @param name its name. By default it is derived from the fields; null if absent
   * @param validated ignored, so that a foreign key can be set as it was read; null if absent
   */
  public ForeignKeyDefinition {
    fields = List.copyOf(fields);
    Objects.requireNonNull(references, "references");
    referencedFields = referencedFields == null ? null : List.copyOf(referencedFields);
  }
}
