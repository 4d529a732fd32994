// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An undo or a revert, or its preview.
 *
 * @param state {@code preview} for a dry run, and otherwise the state of the job
 * @param jobId the id of the job; null if absent
 * @param writeId the id of its own writes, by which it can be undone; missing if it has written
 *     nothing; null if absent
 * @param restorePoint the time that a revert returns to; null if absent
 * @param collections what it has written. A preview has what it would write if it skipped the
 *     conflicts
 * @param conflictCount how many conflicts it has found
 * @param conflicts the first 20 of them
 * @param samples in a preview, up to five of the documents that it would write
 * @param undoneBy the ids of earlier undos of the same write, unless those have been undone
 * @param notes what else to know, such as the collections that a revert leaves out
 * @param error why it has failed or, while it runs, why its last attempt did; null if absent
 * @param restoredNamespace the dropped namespace that it brings back; null if absent
 * @param restored the dropped collections that it brings back. {@code collections} has what it then
 *     writes in them; null if absent
 * @param dropped the collections that make way, or go again. The history retains them in turn; null
 *     if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Undo(
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty("job_id") @Nullable String jobId,
    @JsonProperty("write_id") @Nullable String writeId,
    @JsonProperty("restore_point")
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant restorePoint,
    @JsonProperty(value = "collections", required = true) List<UndoCounts> collections,
    @JsonProperty(value = "conflict_count", required = true) long conflictCount,
    @JsonProperty(value = "conflicts", required = true) List<UndoConflict> conflicts,
    @JsonProperty(value = "samples", required = true) List<UndoSample> samples,
    @JsonProperty(value = "undone_by", required = true) List<String> undoneBy,
    @JsonProperty(value = "notes", required = true) List<String> notes,
    @Nullable String error,
    @JsonProperty("restored_namespace") @Nullable String restoredNamespace,
    @Nullable List<MovedCollection> restored,
    @Nullable List<MovedCollection> dropped) {
  /**
   * Validates required fields and copies lists.
   *
   * @param state {@code preview} for a dry run, and otherwise the state of the job
   * @param jobId the id of the job; null if absent
   * @param writeId the id of its own writes, by which it can be undone; missing if it has written
   *     nothing; null if absent
   * @param restorePoint the time that a revert returns to; null if absent
   * @param collections what it has written. A preview has what it would write if it skipped the
   *     conflicts
   * @param conflictCount how many conflicts it has found
   * @param conflicts the first 20 of them
   * @param samples in a preview, up to five of the documents that it would write
   * @param undoneBy the ids of earlier undos of the same write, unless those have been undone
   * @param notes what else to know, such as the collections that a revert leaves out
   * @param error why it has failed or, while it runs, why its last attempt did; null if absent
   * @param restoredNamespace the dropped namespace that it brings back; null if absent
   * @param restored the dropped collections that it brings back. {@code collections} has what it
   *     then writes in them; null if absent
   * @param dropped the collections that make way, or go again. The history retains them in turn;
   *     null if absent
   */
  public Undo {
    Objects.requireNonNull(state, "state");
    collections = List.copyOf(collections);
    conflicts = List.copyOf(conflicts);
    samples = List.copyOf(samples);
    undoneBy = List.copyOf(undoneBy);
    notes = List.copyOf(notes);
    restored = restored == null ? null : List.copyOf(restored);
    dropped = dropped == null ? null : List.copyOf(dropped);
  }
}
