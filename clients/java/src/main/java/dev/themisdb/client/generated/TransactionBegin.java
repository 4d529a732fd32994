// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * How a transaction begins.
 *
 * @param readOnly whether to open a snapshot; null if absent
 * @param retry the attempt that has just conflicted; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TransactionBegin(
    @JsonProperty("read_only") @Nullable Boolean readOnly, @Nullable TransactionRetry retry) {}
