// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Where a collection can be downloaded, once.
 *
 * @param path the address on the node that answered
 * @param url the same with the endpoint of that node before it
 * @param fileName what a browser calls the file
 * @param expiresAt until when the download has to begin
 * @param notes what an import of the file does not bring back
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CollectionExport(
    @JsonProperty(value = "path", required = true) String path,
    @JsonProperty(value = "url", required = true) String url,
    @JsonProperty(value = "file_name", required = true) String fileName,
    @JsonProperty(value = "expires_at", required = true)
        @JsonDeserialize(using = InstantReader.class)
        @JsonSerialize(using = ToStringSerializer.class)
        Instant expiresAt,
    @JsonProperty(value = "notes", required = true) List<String> notes) {
  /**
   * Checks what must be there, and copies the lists.
   *
   * @param path the address on the node that answered
   * @param url the same with the endpoint of that node before it
   * @param fileName what a browser calls the file
   * @param expiresAt until when the download has to begin
   * @param notes what an import of the file does not bring back
   */
  public CollectionExport {
    Objects.requireNonNull(path, "path");
    Objects.requireNonNull(url, "url");
    Objects.requireNonNull(fileName, "file_name");
    Objects.requireNonNull(expiresAt, "expires_at");
    notes = List.copyOf(notes);
  }

  /**
   * Describes it without its secret.
   *
   * @return the components as text
   */
  @Override
  public String toString() {
    return "CollectionExport[path=..., url=..., fileName="
        + fileName
        + ", expiresAt="
        + expiresAt
        + ", notes="
        + notes
        + "]";
  }
}
