// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * A query's execution statistics.
 *
 * @param writesExecuted how many documents it wrote
 * @param writesCascaded how many other documents its foreign keys deleted or changed. Absent if
 *     none, in an open transaction, and if it wrote in batches; null if absent
 * @param writeId present if it wrote, except in an open transaction; null if absent
 * @param undoable present and false if it has given up its history, because a disk is short; null
 *     if absent
 * @param writesIgnored how many writes it skipped, as its options allow
 * @param documentsScanned how many documents it read in scans
 * @param documentsLookedUp how many documents it read by their keys
 * @param fullCount the number of rows without the last LIMIT, if requested and there is one; null
 *     if absent
 * @param executionTimeS its execution time in seconds
 * @param memoryBytesMax its peak memory in bytes, beyond that of an idle worker
 * @param fromCache whether the rows came from the result cache; null if absent
 * @param writesInParts present and true if the query wrote in batches, as {@code in_batches}
 *     allows, and not as one transaction; null if absent
 * @param spilledBytes the bytes that it wrote to temporary files, on all nodes; absent if it fitted
 *     in memory; null if absent
 * @param routing what it has contacted so far; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryStats(
    @JsonProperty(value = "writes_executed", required = true) long writesExecuted,
    @JsonProperty("writes_cascaded") @Nullable Long writesCascaded,
    @JsonProperty("write_id") @Nullable String writeId,
    @Nullable Boolean undoable,
    @JsonProperty(value = "writes_ignored", required = true) long writesIgnored,
    @JsonProperty(value = "documents_scanned", required = true) long documentsScanned,
    @JsonProperty(value = "documents_looked_up", required = true) long documentsLookedUp,
    @JsonProperty("full_count") @Nullable Long fullCount,
    @JsonProperty(value = "execution_time_s", required = true) double executionTimeS,
    @JsonProperty(value = "memory_bytes_max", required = true) long memoryBytesMax,
    @JsonProperty("from_cache") @Nullable Boolean fromCache,
    @JsonProperty("writes_in_parts") @Nullable Boolean writesInParts,
    @JsonProperty("spilled_bytes") @Nullable Long spilledBytes,
    @Nullable QueryRouting routing) {}
