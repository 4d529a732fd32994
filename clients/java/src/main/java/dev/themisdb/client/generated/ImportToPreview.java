// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The options of a preview.
 *
 * @param options the parsing options; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ImportToPreview(@Nullable ImportSettings options) {}
