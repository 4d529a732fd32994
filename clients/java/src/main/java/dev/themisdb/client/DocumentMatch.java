package dev.themisdb.client;

/**
 * A result of a search.
 *
 * @param <T> the document type
 * @param key the document's key
 * @param score its score by the metric of the search
 * @param document the document, without the vector that was searched, so change it with {@code
 *     update} and not {@code put}
 */
public record DocumentMatch<T>(String key, double score, T document) {}
