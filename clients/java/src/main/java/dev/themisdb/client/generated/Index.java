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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An index.
 *
 * @param name its name
 * @param type its type
 * @param fields the indexed attributes
 * @param sparse whether documents with a null or missing field are omitted
 * @param expireAfterS for type ttl, how many seconds after its timestamp a document is deleted;
 *     null if absent
 * @param stored additional attributes stored in the entries; missing if there are none; null if
 *     absent
 * @param state ready: queries use it
 * @param progress the fraction of the collection that is indexed
 * @param createdAt when it was created (RFC 3339)
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Index(
    @JsonProperty(value = "name", required = true) String name,
    @JsonProperty(value = "type", required = true) String type,
    @JsonProperty(value = "fields", required = true) List<String> fields,
    @JsonProperty(value = "sparse", required = true) boolean sparse,
    @JsonProperty("expire_after_s") @Nullable Long expireAfterS,
    @Nullable List<String> stored,
    @JsonProperty(value = "state", required = true) String state,
    @JsonProperty(value = "progress", required = true) double progress,
    @JsonProperty(value = "created_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant createdAt) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param name its name
   * @param type its type
   * @param fields the indexed attributes
   * @param sparse whether documents with a null or missing field are omitted
   * @param expireAfterS for type ttl, how many seconds after its timestamp a document is deleted;
   *     null if absent
   * @param stored additional attributes stored in the entries; missing if there are none; null if
   *     absent
   * @param state ready: queries use it
   * @param progress the fraction of the collection that is indexed
   * @param createdAt when it was created (RFC 3339)
   */
  public Index {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(type, "type");
    fields = List.copyOf(fields);
    stored = stored == null ? null : List.copyOf(stored);
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(createdAt, "created_at");
  }
}
