// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The options to set; omitted ones are unchanged, or have their defaults in a new namespace.
 *
 * @param autoCreateCollections whether the first write into an unknown collection creates it.
 *     Initially the server's setting; null if absent
 * @param managed whether its collections must be declared. {@code themis migrate} and {@code themis
 *     schema apply} turn it on, unless it has been turned off; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NamespaceOptionsChange(
    @JsonProperty("auto_create_collections") @Nullable Boolean autoCreateCollections,
    @Nullable Boolean managed) {}
