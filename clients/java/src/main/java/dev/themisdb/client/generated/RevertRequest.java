// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A time to return to, given by either {@code to} or {@code before}.
 *
 * @param to a time (RFC 3339), with its offset; null if absent
 * @param before the id of a write; null if absent
 * @param collections the collections to set back. Default: all that have a history since then; null
 *     if absent
 * @param where an AQL condition on {@code doc}. Only the documents that satisfy it now, or did
 *     then, are set back; null if absent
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
public record RevertRequest(
    @JsonDeserialize(using = InstantReader.class) @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant to,
    @Nullable String before,
    @Nullable List<String> collections,
    @Nullable String where,
    @JsonProperty("dry_run") @Nullable Boolean dryRun,
    @JsonProperty("skip_conflicts") @Nullable Boolean skipConflicts,
    @JsonProperty("in_batches") @Nullable Boolean inBatches,
    @JsonProperty("new_name") @Nullable String newName) {
  /**
   * Validates required fields and copies lists.
   *
   * @param to a time (RFC 3339), with its offset; null if absent
   * @param before the id of a write; null if absent
   * @param collections the collections to set back. Default: all that have a history since then;
   *     null if absent
   * @param where an AQL condition on {@code doc}. Only the documents that satisfy it now, or did
   *     then, are set back; null if absent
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
  public RevertRequest {
    collections = collections == null ? null : List.copyOf(collections);
  }
}
