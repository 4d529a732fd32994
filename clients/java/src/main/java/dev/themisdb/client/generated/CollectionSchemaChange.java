// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the documents of a collection have to be like.
 *
 * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
 *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
 *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
 * @param primaryKey the attributes that the key of a document is made of, so that none is there
 *     twice; null if absent
 * @param checks conditions in AQL by their names, in which NEW is the document: {@code {"positive":
 *     "NEW.price > 0"}}; null if absent
 * @param generated what is made for attributes that are missing: {@code now}, the moment as text,
 *     or {@code uuid}, a new uuid; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionSchemaChange(
    ObjectNode schema,
    @JsonProperty("primary_key") @Nullable List<String> primaryKey,
    @Nullable ObjectNode checks,
    @Nullable ObjectNode generated) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param schema a JSON Schema (2020-12). It refers only to its own parts, by pointer, {@code $id}
   *     or {@code $anchor}. A {@code default} of an attribute is written where that is missing, at
   *     any depth. Patterns are those of ECMA-262; {@code format} asserts nothing by default
   * @param primaryKey the attributes that the key of a document is made of, so that none is there
   *     twice; null if absent
   * @param checks conditions in AQL by their names, in which NEW is the document: {@code
   *     {"positive": "NEW.price > 0"}}; null if absent
   * @param generated what is made for attributes that are missing: {@code now}, the moment as text,
   *     or {@code uuid}, a new uuid; null if absent
   */
  public CollectionSchemaChange {
    Objects.requireNonNull(schema, "schema");
    primaryKey = primaryKey == null ? null : List.copyOf(primaryKey);
  }
}
