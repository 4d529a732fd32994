// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The progress or the outcome of an export.
 *
 * @param exportId its id
 * @param state {@code waiting}: its URL has not been fetched yet
 * @param bytesSent how much of the file has been sent
 * @param error why it failed; null if absent
 * @param warnings those of its query so far, if there are any; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ExportStatus(
    @JsonProperty(value = "export_id", required = true) String exportId,
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "bytes_sent", required = true) long bytesSent,
    @Nullable String error,
    @Nullable List<QueryWarning> warnings) {
  /**
   * Validates required fields and copies lists.
   *
   * @param exportId its id
   * @param state {@code waiting}: its URL has not been fetched yet
   * @param bytesSent how much of the file has been sent
   * @param error why it failed; null if absent
   * @param warnings those of its query so far, if there are any; null if absent
   */
  public ExportStatus {
    Objects.requireNonNull(exportId, "export_id");
    Objects.requireNonNull(state, "state");
    warnings = warnings == null ? null : List.copyOf(warnings);
  }
}
