// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The target of a leadership transfer.
 *
 * @param target the new leader. Default: the most current voter; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LeaderTransfer(@Nullable String target) {}
