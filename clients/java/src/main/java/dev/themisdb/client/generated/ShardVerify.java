// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A verification to start or continue.
 *
 * @param checksums compare all replicas; by default only the leader is scanned; null if absent
 * @param cursor from the last response. It determines {@code checksums}; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ShardVerify(@Nullable Boolean checksums, @Nullable String cursor) {}
