// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The execution options of a detached query. It has the default consistency of its namespace.
 *
 * @param maxRuntimeMs the limit on execution time in milliseconds. Default: a day; null if absent
 * @param memoryLimit the memory limit in bytes; null if absent
 * @param failOnWarning whether a warning fails the query; null if absent
 * @param atomic whether the query is one strictly serializable transaction. Default: false; null if
 *     absent
 * @param inBatches whether a statement of more than 10,000 documents or 8 MiB commits batch by
 *     batch, at any size, if it has one operation whose writes are independent. A failure then
 *     leaves the earlier batches written. Default: false; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DetachedQueryOptions(
    @JsonProperty("max_runtime_ms") @Nullable Long maxRuntimeMs,
    @JsonProperty("memory_limit") @Nullable Long memoryLimit,
    @JsonProperty("fail_on_warning") @Nullable Boolean failOnWarning,
    @Nullable Boolean atomic,
    @JsonProperty("in_batches") @Nullable Boolean inBatches) {}
