// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A collection's schema and constraints.
 *
 * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code $id}
 *     or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns are
 *     ECMA-262; {@code format} is not enforced by default
 * @param primaryKey the attributes that form a document's key, and are therefore unique together;
 *     null if absent
 * @param checks named AQL check constraints, in which NEW is the document: {@code {"positive":
 *     "NEW.price > 0"}}; null if absent
 * @param generated generators for missing attributes: {@code now}, {@code now_without_zone}, {@code
 *     now_sql} or {@code today} for the time in UTC, {@code uuid} for a new uuid, or {@code
 *     sequence:NAME} for the next number of a sequence. An attribute of the primary key takes its
 *     value from the key, if that has one; null if absent
 * @param foreignKeys references to documents of the same namespace, which must exist; null if
 *     absent
 * @param primaryKeyIndex whether the primary key also serves ranges, order and prefixes. Unless
 *     another index begins with it, the collection then has the index {@code _primary_key}, which
 *     is not listed. The default is true, unless {@code primary_key} is omitted too; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionSchemaChange(
    ObjectNode schema,
    @JsonProperty("primary_key") @Nullable List<String> primaryKey,
    @Nullable ObjectNode checks,
    @Nullable ObjectNode generated,
    @JsonProperty("foreign_keys") @Nullable List<ForeignKeyDefinition> foreignKeys,
    @JsonProperty("primary_key_index") @Nullable Boolean primaryKeyIndex) {
  /**
   * Validates required fields and copies lists.
   *
   * @param schema a JSON Schema (2020-12). References resolve only within it, by pointer, {@code
   *     $id} or {@code $anchor}. A {@code default} fills a missing attribute at any depth. Patterns
   *     are ECMA-262; {@code format} is not enforced by default
   * @param primaryKey the attributes that form a document's key, and are therefore unique together;
   *     null if absent
   * @param checks named AQL check constraints, in which NEW is the document: {@code {"positive":
   *     "NEW.price > 0"}}; null if absent
   * @param generated generators for missing attributes: {@code now}, {@code now_without_zone},
   *     {@code now_sql} or {@code today} for the time in UTC, {@code uuid} for a new uuid, or
   *     {@code sequence:NAME} for the next number of a sequence. An attribute of the primary key
   *     takes its value from the key, if that has one; null if absent
   * @param foreignKeys references to documents of the same namespace, which must exist; null if
   *     absent
   * @param primaryKeyIndex whether the primary key also serves ranges, order and prefixes. Unless
   *     another index begins with it, the collection then has the index {@code _primary_key}, which
   *     is not listed. The default is true, unless {@code primary_key} is omitted too; null if
   *     absent
   */
  public CollectionSchemaChange {
    Objects.requireNonNull(schema, "schema");
    primaryKey = primaryKey == null ? null : List.copyOf(primaryKey);
    foreignKeys = foreignKeys == null ? null : List.copyOf(foreignKeys);
  }
}
