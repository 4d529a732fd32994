// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * How much a collection stores.
 *
 * @param storedBytes its size in bytes
 * @param complete false if a shard did not respond or is still being measured
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CollectionSize(
    @JsonProperty(value = "stored_bytes", required = true) long storedBytes,
    @JsonProperty(value = "complete", required = true) boolean complete) {}
