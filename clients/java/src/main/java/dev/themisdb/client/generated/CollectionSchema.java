// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A collection's schema and constraints, and their validation state.
 *
 * @param schema the JSON Schema
 * @param primaryKey the attributes that form the key
 * @param checks named AQL check constraints
 * @param generated generators for missing attributes
 * @param state {@code beginning}: some shards do not enforce it yet. {@code checking}: new writes
 *     conform, and existing documents are being validated. {@code valid}: all documents conform.
 *     {@code violated}: some existing ones do not. {@code withheld}: the caller's roles hide data
 *     on which the state depends, so no violations are shown
 * @param violations how many documents are known not to conform
 * @param violating the first 100 of them
 * @param createdAt when the schema was set (RFC 3339)
 * @param foreignKeys its foreign keys; missing if there are none; null if absent
 * @param primaryKeyIndex whether the primary key is to be indexed; missing if the schema does not
 *     say; null if absent
 * @param violatingDocuments what is wrong with those now; fewer if they are large or have been
 *     corrected. Missing if {@code violating} is empty; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionSchema(
    @JsonProperty(value = "schema", required = true) ObjectNode schema,
    @JsonProperty(value = "primary_key", required = true) List<String> primaryKey,
    @JsonProperty(value = "checks", required = true) ObjectNode checks,
    @JsonProperty(value = "generated", required = true) ObjectNode generated,
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "violations", required = true) long violations,
    @JsonProperty(value = "violating", required = true) List<String> violating,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt,
    @JsonProperty("foreign_keys") @Nullable List<ForeignKey> foreignKeys,
    @JsonProperty("primary_key_index") @Nullable Boolean primaryKeyIndex,
    @JsonProperty("violating_documents") @Nullable List<ViolatingDocument> violatingDocuments) {
  /**
   * Validates required fields and copies lists.
   *
   * @param schema the JSON Schema
   * @param primaryKey the attributes that form the key
   * @param checks named AQL check constraints
   * @param generated generators for missing attributes
   * @param state {@code beginning}: some shards do not enforce it yet. {@code checking}: new writes
   *     conform, and existing documents are being validated. {@code valid}: all documents conform.
   *     {@code violated}: some existing ones do not. {@code withheld}: the caller's roles hide data
   *     on which the state depends, so no violations are shown
   * @param violations how many documents are known not to conform
   * @param violating the first 100 of them
   * @param createdAt when the schema was set (RFC 3339)
   * @param foreignKeys its foreign keys; missing if there are none; null if absent
   * @param primaryKeyIndex whether the primary key is to be indexed; missing if the schema does not
   *     say; null if absent
   * @param violatingDocuments what is wrong with those now; fewer if they are large or have been
   *     corrected. Missing if {@code violating} is empty; null if absent
   */
  public CollectionSchema {
    Objects.requireNonNull(schema, "schema");
    primaryKey = List.copyOf(primaryKey);
    Objects.requireNonNull(checks, "checks");
    Objects.requireNonNull(generated, "generated");
    Objects.requireNonNull(state, "state");
    violating = List.copyOf(violating);
    Objects.requireNonNull(createdAt, "created_at");
    foreignKeys = foreignKeys == null ? null : List.copyOf(foreignKeys);
    violatingDocuments = violatingDocuments == null ? null : List.copyOf(violatingDocuments);
  }
}
