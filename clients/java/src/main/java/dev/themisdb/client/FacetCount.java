package dev.themisdb.client;

/**
 * A value of a facet.
 *
 * @param value the value, of the type that its field or the field's elements have
 * @param count the number of matches that have it
 */
public record FacetCount(Object value, long count) {}
