// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The outcome of erasing a document or a drop from the history.
 *
 * @param found whether the history had something of it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Erasure(@JsonProperty(value = "found", required = true) boolean found) {}
