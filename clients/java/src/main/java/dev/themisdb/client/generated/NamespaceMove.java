// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Where a colocated namespace goes. It needs {@code shard}, {@code dedicated} or both.
 *
 * @param shard the destination; null if absent
 * @param dedicated reserve the destination, which must own no other keys; without {@code shard},
 *     one is added. False by default; null if absent
 * @param mode the mode; {@code gradual} for a new rebalance by default; null if absent
 * @param maxBytesPerS the limit on the transfer rate; 0 (the default) for none; null if absent
 * @param dryRun return the plan and change nothing; false by default; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NamespaceMove(
    @Nullable String shard,
    @Nullable Boolean dedicated,
    @Nullable RebalanceMode mode,
    @JsonProperty("max_bytes_per_s") @Nullable Long maxBytesPerS,
    @JsonProperty("dry_run") @Nullable Boolean dryRun) {}
