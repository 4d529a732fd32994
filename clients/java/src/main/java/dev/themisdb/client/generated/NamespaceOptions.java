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
 * @param managed whether its collections must be declared, whatever {@code auto_create_collections}
 *     says: reading or writing an unknown one is {@code unknown_collection}. Absent until it is
 *     set; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NamespaceOptions(
    @JsonProperty(value = "auto_create_collections", required = true) boolean autoCreateCollections,
    @Nullable Boolean managed) {}
