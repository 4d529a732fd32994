// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Jobs.
 *
 * @param items the jobs
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record JobList(@JsonProperty(value = "items", required = true) List<Job> items) {
  /**
   * Validates required fields and copies lists.
   *
   * @param items the jobs
   */
  public JobList {
    items = List.copyOf(items);
  }
}
