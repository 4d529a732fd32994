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
 * A single-use download of a collection.
 *
 * @param path the URL path on the responding node
 * @param url the full URL, with that node's endpoint
 * @param fileName the download's file name
 * @param exportId the id for {@code getExport} and {@code cancelExport}; null if absent
 * @param expiresAt the deadline for starting the download
 * @param notes what an import of the file would not restore
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CollectionExport(
    @JsonProperty(value = "path", required = true) String path,
    @JsonProperty(value = "url", required = true) String url,
    @JsonProperty(value = "file_name", required = true) String fileName,
    @JsonProperty("export_id") @Nullable String exportId,
    @JsonProperty(value = "expires_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant expiresAt,
    @JsonProperty(value = "notes", required = true) List<String> notes) {
  /**
   * Validates required fields and copies lists.
   *
   * @param path the URL path on the responding node
   * @param url the full URL, with that node's endpoint
   * @param fileName the download's file name
   * @param exportId the id for {@code getExport} and {@code cancelExport}; null if absent
   * @param expiresAt the deadline for starting the download
   * @param notes what an import of the file would not restore
   */
  public CollectionExport {
    Objects.requireNonNull(path, "path");
    Objects.requireNonNull(url, "url");
    Objects.requireNonNull(fileName, "file_name");
    Objects.requireNonNull(expiresAt, "expires_at");
    notes = List.copyOf(notes);
  }

  /**
   * Returns a description with secrets redacted.
   *
   * @return the components as text
   */
  @Override
  public String toString() {
    return "CollectionExport[path=..., url=..., fileName="
        + fileName
        + ", exportId="
        + exportId
        + ", expiresAt="
        + expiresAt
        + ", notes="
        + notes
        + "]";
  }
}
