// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A write to take back.
 *
 * @param writeId the id of the write
 * @param dryRun return what would be written and all conflicts, and start no job. Default: false;
 *     null if absent
 * @param skipConflicts go on despite conflicts, and report them. An attribute that has changed
 *     again keeps its value; any other conflict leaves its whole document as it is. Default: false;
 *     null if absent
 * @param inBatches commit batch by batch, as it must beyond the limits of a statement. Readers see
 *     the states in between, in which all constraints hold. Default: false; null if absent
 * @param newName another name for the one dropped collection or namespace that comes back; null if
 *     absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UndoRequest(
    @JsonProperty("write_id") String writeId,
    @JsonProperty("dry_run") @Nullable Boolean dryRun,
    @JsonProperty("skip_conflicts") @Nullable Boolean skipConflicts,
    @JsonProperty("in_batches") @Nullable Boolean inBatches,
    @JsonProperty("new_name") @Nullable String newName) {
  /**
   * Validates required fields and copies lists.
   *
   * @param writeId the id of the write
   * @param dryRun return what would be written and all conflicts, and start no job. Default: false;
   *     null if absent
   * @param skipConflicts go on despite conflicts, and report them. An attribute that has changed
   *     again keeps its value; any other conflict leaves its whole document as it is. Default:
   *     false; null if absent
   * @param inBatches commit batch by batch, as it must beyond the limits of a statement. Readers
   *     see the states in between, in which all constraints hold. Default: false; null if absent
   * @param newName another name for the one dropped collection or namespace that comes back; null
   *     if absent
   */
  public UndoRequest {
    Objects.requireNonNull(writeId, "write_id");
  }
}
