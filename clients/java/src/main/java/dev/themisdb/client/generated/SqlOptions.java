// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The options of a SQL statement; omitted ones follow the server's configuration.
 *
 * @param maxRuntimeMs the limit on execution time in milliseconds; null if absent
 * @param memoryLimit the memory limit in bytes; null if absent
 * @param consistency the read consistency level, as for entities. Default: strong; null if absent
 * @param maxLagMs with bounded consistency, how far behind a replica may be, in milliseconds.
 *     Default: 5000; null if absent
 * @param idleTtlS the cursor's idle timeout in seconds. Default: 60; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SqlOptions(
    @JsonProperty("max_runtime_ms") @Nullable Long maxRuntimeMs,
    @JsonProperty("memory_limit") @Nullable Long memoryLimit,
    @Nullable ReadLevel consistency,
    @JsonProperty("max_lag_ms") @Nullable Long maxLagMs,
    @JsonProperty("idle_ttl_s") @Nullable Integer idleTtlS) {}
