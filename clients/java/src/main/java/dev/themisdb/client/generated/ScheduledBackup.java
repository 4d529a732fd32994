// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A backup that the schedule has taken.
 *
 * @param backupId its id
 * @param beganAt when it began
 * @param full false if it is incremental
 * @param sizeBytes the size of its files
 * @param keyId the id of the key that encrypts it; null if absent
 * @param restoreCommand the shell command that restores it into this cluster; absent if its
 *     destination is not known; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ScheduledBackup(
    @JsonProperty(value = "backup_id", required = true) String backupId,
    @JsonProperty(value = "began_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant beganAt,
    @JsonProperty(value = "full", required = true) boolean full,
    @JsonProperty(value = "size_bytes", required = true) long sizeBytes,
    @JsonProperty("key_id") @Nullable String keyId,
    @JsonProperty("restore_command") @Nullable String restoreCommand) {
  /**
   * Validates required fields and copies lists.
   *
   * @param backupId its id
   * @param beganAt when it began
   * @param full false if it is incremental
   * @param sizeBytes the size of its files
   * @param keyId the id of the key that encrypts it; null if absent
   * @param restoreCommand the shell command that restores it into this cluster; absent if its
   *     destination is not known; null if absent
   */
  public ScheduledBackup {
    Objects.requireNonNull(backupId, "backup_id");
    Objects.requireNonNull(beganAt, "began_at");
  }
}
