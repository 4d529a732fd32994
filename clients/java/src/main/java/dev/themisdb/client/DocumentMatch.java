package dev.themisdb.client;

/**
 * A result of a search.
 *
 * @param <T> the document type
 * @param key the document's key
 * @param score its score by the metric of the search
 * @param doc the whole document, as {@code get} returns it
 */
public record DocumentMatch<T>(String key, double score, T doc) {}
