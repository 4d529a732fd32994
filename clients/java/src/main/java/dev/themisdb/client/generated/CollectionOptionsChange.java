// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The options to set; omitted ones are unchanged, or have their defaults in a new collection.
 *
 * @param description what it is for. Initially empty; null if absent
 * @param cacheMaxAgeS how many seconds a client may cache a document. Initially 0; null if absent
 * @param changeFeed whether its change feed can be read. Initially true; null if absent
 * @param pointsRetentionDays the retention of time-series points in UTC days; 0 keeps them forever.
 *     Initially 0; null if absent
 * @param changeImages whether its change feed has every revision in commit order, with the document
 *     before and after. Initially false; null if absent
 * @param history whether the history keeps what its writes replace, so that they can be undone.
 *     Initially true; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionOptionsChange(
    @Nullable String description,
    @JsonProperty("cache_max_age_s") @Nullable Integer cacheMaxAgeS,
    @JsonProperty("change_feed") @Nullable Boolean changeFeed,
    @JsonProperty("points_retention_days") @Nullable Integer pointsRetentionDays,
    @JsonProperty("change_images") @Nullable Boolean changeImages,
    @Nullable Boolean history) {}
