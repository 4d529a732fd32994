package dev.themisdb.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.generated.QueryWarning;
import java.util.List;
import java.util.Map;

/**
 * One page of a search.
 *
 * @param <T> the document type
 * @param hits the page, best first
 * @param total the number of matches on all pages
 * @param facets for each requested path, its most frequent values among all matches
 * @param aql the statement that ran; empty if the collection does not exist
 * @param bindVars its bind parameters
 * @param warnings its warnings, which are also logged
 * @param facetsOmitted for each requested path, the number of its values beyond the facet limit
 */
public record SearchResult<T>(
    List<SearchHit<T>> hits,
    long total,
    Map<String, List<FacetCount>> facets,
    String aql,
    Map<String, JsonNode> bindVars,
    List<QueryWarning> warnings,
    Map<String, Long> facetsOmitted) {}
