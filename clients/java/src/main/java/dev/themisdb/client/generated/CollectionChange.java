// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a collection is to be. What is omitted stays as it is, also within {@code schema}. But with
 * {@code model}, {@code options} and {@code indexes} it is a whole definition, and gets only the
 * constraints that {@code schema} lists.
 *
 * @param name its name
 * @param model its model. With it a missing collection is created; null if absent
 * @param options the options to set; null if absent
 * @param schema its schema, which all documents must satisfy. Unless the change is lenient, those
 *     that do not get its defaults, and only then does it require them; null if absent
 * @param dropSchema whether to drop its schema. Default: false; null if absent
 * @param indexes all its indexes. Those that foreign keys and graphs need are kept or added; null
 *     if absent
 * @param drop whether to drop it with its data, if it exists. Default: false; null if absent
 * @param load whether it is new, with the documents that are written to a staging collection.
 *     Default: false; null if absent
 * @param replace with {@code load}: whether it may replace an existing collection. Default: false;
 *     null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionChange(
    String name,
    @Nullable Model model,
    @Nullable CollectionOptionsChange options,
    @Nullable CollectionSchemaChange schema,
    @JsonProperty("drop_schema") @Nullable Boolean dropSchema,
    @Nullable List<IndexCreate> indexes,
    @Nullable Boolean drop,
    @Nullable Boolean load,
    @Nullable Boolean replace) {
  /**
   * Validates required fields and copies lists.
   *
   * @param name its name
   * @param model its model. With it a missing collection is created; null if absent
   * @param options the options to set; null if absent
   * @param schema its schema, which all documents must satisfy. Unless the change is lenient, those
   *     that do not get its defaults, and only then does it require them; null if absent
   * @param dropSchema whether to drop its schema. Default: false; null if absent
   * @param indexes all its indexes. Those that foreign keys and graphs need are kept or added; null
   *     if absent
   * @param drop whether to drop it with its data, if it exists. Default: false; null if absent
   * @param load whether it is new, with the documents that are written to a staging collection.
   *     Default: false; null if absent
   * @param replace with {@code load}: whether it may replace an existing collection. Default:
   *     false; null if absent
   */
  public CollectionChange {
    Objects.requireNonNull(name, "name");
    indexes = indexes == null ? null : List.copyOf(indexes);
  }
}
