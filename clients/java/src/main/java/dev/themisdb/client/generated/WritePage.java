// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the writes in the history.
 *
 * @param items the writes, newest first
 * @param nextPage where the next page begins; missing on the last; null if absent
 * @param completeSince how far back the history reaches. Missing while it has lost nothing; null if
 *     absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WritePage(
    @JsonProperty(value = "items", required = true) List<HistoryWrite> items,
    @JsonProperty("next_page") @Nullable String nextPage,
    @JsonProperty("complete_since")
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        @Nullable Instant completeSince) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the writes, newest first
   * @param nextPage where the next page begins; missing on the last; null if absent
   * @param completeSince how far back the history reaches. Missing while it has lost nothing; null
   *     if absent
   */
  public WritePage {
    items = List.copyOf(items);
  }
}
