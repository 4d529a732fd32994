// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client.generated;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An API token to create. It never has more rights than its user has at the time of a request.
 *
 * @param user its user. Default: the caller; null if absent
 * @param ttlS its lifetime in seconds. Default: 90 days; null if absent
 * @param namespaces limits it to these namespaces, without any right to the cluster; null if absent
 * @param readOnly limits it to reading; null if absent
 * @param description what it is for; null if absent
 * @param savedQuery limits it to fetching the rows of this saved query, until the query changes. It
 *     needs exactly one namespace; null if absent
 * @param queryParameters the bind parameters of {@code saved_query} that its holder may set.
 *     Default: none; null if absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AccessTokenCreate(
    @Nullable String user,
    @JsonProperty("ttl_s") @Nullable Integer ttlS,
    @Nullable List<String> namespaces,
    @JsonProperty("read_only") @Nullable Boolean readOnly,
    @Nullable String description,
    @JsonProperty("saved_query") @Nullable String savedQuery,
    @JsonProperty("query_parameters") @Nullable List<String> queryParameters) {
  /**
   * Validates required fields and copies lists.
   *
   * @param user its user. Default: the caller; null if absent
   * @param ttlS its lifetime in seconds. Default: 90 days; null if absent
   * @param namespaces limits it to these namespaces, without any right to the cluster; null if
   *     absent
   * @param readOnly limits it to reading; null if absent
   * @param description what it is for; null if absent
   * @param savedQuery limits it to fetching the rows of this saved query, until the query changes.
   *     It needs exactly one namespace; null if absent
   * @param queryParameters the bind parameters of {@code saved_query} that its holder may set.
   *     Default: none; null if absent
   */
  public AccessTokenCreate {
    namespaces = namespaces == null ? null : List.copyOf(namespaces);
    queryParameters = queryParameters == null ? null : List.copyOf(queryParameters);
  }
}
