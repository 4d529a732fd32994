// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of the scheduled backups.
 *
 * @param intervalS the time between backups; absent if this node has no schedule; null if absent
 * @param destination where this node writes them; absent if it has no schedule; null if absent
 * @param failure the node and the reason, if the last attempt failed; null if absent
 * @param items the last ten backups, newest first, and the last full one
 * @param lineage the last backup of each chain that the cluster has begun, scheduled or not, oldest
 *     first; up to 500; null if absent
 * @param requested true while a requested backup waits to begin; null if absent
 * @param running the backup that is under way, if any; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupSchedule(
    @JsonProperty("interval_s") @Nullable Integer intervalS,
    @Nullable String destination,
    @Nullable String failure,
    @JsonProperty(value = "items", required = true) List<ScheduledBackup> items,
    @Nullable List<String> lineage,
    @Nullable Boolean requested,
    @Nullable RunningBackup running) {
  /**
   * Validates required fields and copies lists.
   *
   * @param intervalS the time between backups; absent if this node has no schedule; null if absent
   * @param destination where this node writes them; absent if it has no schedule; null if absent
   * @param failure the node and the reason, if the last attempt failed; null if absent
   * @param items the last ten backups, newest first, and the last full one
   * @param lineage the last backup of each chain that the cluster has begun, scheduled or not,
   *     oldest first; up to 500; null if absent
   * @param requested true while a requested backup waits to begin; null if absent
   * @param running the backup that is under way, if any; null if absent
   */
  public BackupSchedule {
    items = List.copyOf(items);
    lineage = lineage == null ? null : List.copyOf(lineage);
  }
}
