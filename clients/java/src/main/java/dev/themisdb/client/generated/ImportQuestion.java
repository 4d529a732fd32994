// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;

/**
 * Something in a file that can be read in several ways.
 *
 * @param text what is unclear. For people
 * @param choices the ways to read it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ImportQuestion(
    @JsonProperty(value = "text", required = true) String text,
    @JsonProperty(value = "choices", required = true) List<ImportChoice> choices) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param text what is unclear. For people
   * @param choices the ways to read it
   */
  public ImportQuestion {
    Objects.requireNonNull(text, "text");
    choices = List.copyOf(choices);
  }
}
