// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a collection.
 *
 * @param description what it is for
 * @param cacheMaxAgeS how many seconds a client may cache a document; 0 means always revalidate
 * @param changeFeed whether its change feed can be read
 * @param pointsRetentionDays the retention of time-series points in days. If missing, they never
 *     expire; null if absent
 * @param changeImages whether its change feed has every revision, with the document before and
 *     after. If missing, it does not; null if absent
 * @param history whether its writes can be undone. If missing, they can; null if absent
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionOptions(
    @JsonProperty(value = "description", required = true) String description,
    @JsonProperty(value = "cache_max_age_s", required = true) int cacheMaxAgeS,
    @JsonProperty(value = "change_feed", required = true) boolean changeFeed,
    @JsonProperty("points_retention_days") @Nullable Integer pointsRetentionDays,
    @JsonProperty("change_images") @Nullable Boolean changeImages,
    @Nullable Boolean history) {
  /**
   * Validates required fields and copies lists.
   *
   * @param description what it is for
   * @param cacheMaxAgeS how many seconds a client may cache a document; 0 means always revalidate
   * @param changeFeed whether its change feed can be read
   * @param pointsRetentionDays the retention of time-series points in days. If missing, they never
   *     expire; null if absent
   * @param changeImages whether its change feed has every revision, with the document before and
   *     after. If missing, it does not; null if absent
   * @param history whether its writes can be undone. If missing, they can; null if absent
   */
  public CollectionOptions {
    Objects.requireNonNull(description, "description");
  }
}
