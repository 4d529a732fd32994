// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * Query execution options; omitted ones follow the server's configuration.
 *
 * @param fullCount whether to report in {@code stats.full_count} the number of rows without the
 *     last LIMIT; null if absent
 * @param count whether to report the total number of rows in {@code count}, which computes them all
 *     first; null if absent
 * @param profile whether to measure each step; null if absent
 * @param stream whether rows are computed as they are fetched. Default: true; null if absent
 * @param maxRuntimeMs the limit on execution time in milliseconds; null if absent
 * @param memoryLimit the memory limit in bytes; null if absent
 * @param failOnWarning whether a warning fails the query; null if absent
 * @param maxWarningCount the maximum number of warnings returned. Default: 10; null if absent
 * @param consistency the read consistency level, as for entities. With {@code snapshot} the query
 *     and its cursor read one state of all shards, and it must not write. Default: strong; null if
 *     absent
 * @param maxLagMs with bounded consistency, how far behind a replica may be, in milliseconds.
 *     Default: 5000; null if absent
 * @param cache whether the result cache and the column cache may be used. A cached result is used
 *     only while its inputs are unchanged. Default: true; null if absent
 * @param idleTtlS the cursor's idle timeout in seconds. Default: 60; null if absent
 * @param optimizer the optimizer settings; null if absent
 * @param atomic whether the query is one strictly serializable transaction. Default: false; null if
 *     absent
 * @param inBatches whether a statement of more than 10,000 documents or 8 MiB commits batch by
 *     batch, at any size, if it has one operation whose writes are independent. A failure then
 *     leaves the earlier batches written. Default: false; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryOptions(
    @JsonProperty("full_count") @Nullable Boolean fullCount,
    @Nullable Boolean count,
    @Nullable Boolean profile,
    @Nullable Boolean stream,
    @JsonProperty("max_runtime_ms") @Nullable Long maxRuntimeMs,
    @JsonProperty("memory_limit") @Nullable Long memoryLimit,
    @JsonProperty("fail_on_warning") @Nullable Boolean failOnWarning,
    @JsonProperty("max_warning_count") @Nullable Integer maxWarningCount,
    @Nullable ReadLevel consistency,
    @JsonProperty("max_lag_ms") @Nullable Long maxLagMs,
    @Nullable Boolean cache,
    @JsonProperty("idle_ttl_s") @Nullable Integer idleTtlS,
    @Nullable QueryOptimizer optimizer,
    @Nullable Boolean atomic,
    @JsonProperty("in_batches") @Nullable Boolean inBatches) {}
