package dev.themisdb.client;

import java.util.List;
import java.util.Map;

/**
 * A document that a search found.
 *
 * @param <T> the document type
 * @param document the document, as {@code find} returns it
 * @param score its relevance; higher is better
 * @param highlights if requested, the fragments of each field that match, as escaped HTML with the
 *     matches in {@code mark} elements
 */
public record SearchHit<T>(T document, double score, Map<String, List<String>> highlights) {}
