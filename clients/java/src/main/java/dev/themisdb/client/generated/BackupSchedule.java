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
 * @param failure the node and the reason, if the last attempt failed; null if absent
 * @param items the last backups, newest first. Some may have expired
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupSchedule(
    @JsonProperty("interval_s") @Nullable Integer intervalS,
    @Nullable String failure,
    @JsonProperty(value = "items", required = true) List<ScheduledBackup> items) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param intervalS the time between backups; absent if this node has no schedule; null if absent
   * @param failure the node and the reason, if the last attempt failed; null if absent
   * @param items the last backups, newest first. Some may have expired
   */
  public BackupSchedule {
    items = List.copyOf(items);
  }
}
