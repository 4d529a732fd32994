// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The options of a namespace.
 *
 * @param autoCreateCollections whether the first write into an unknown collection creates it
 * @param queryConsistency the consistency of queries that only read and choose none. If missing, it
 *     is strong; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NamespaceOptions(
    @JsonProperty(value = "auto_create_collections", required = true) boolean autoCreateCollections,
    @JsonProperty("query_consistency") @Nullable String queryConsistency) {}
