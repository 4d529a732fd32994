// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * A request for the next rows of a query.
 *
 * @param after how many rows the caller has received. If the last response started there, it is
 *     repeated. By default the next rows are returned; null if absent
 * @param batchSize the maximum number of rows per response. Default: unchanged; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueryNext(
    @Nullable Long after, @JsonProperty("batch_size") @Nullable Integer batchSize) {}
