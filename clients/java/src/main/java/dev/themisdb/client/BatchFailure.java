package dev.themisdb.client;

import dev.themisdb.client.errors.ThemisException;
import java.io.Serializable;

/**
 * A failed batch item.
 *
 * @param index the zero-based position in the input
 * @param urn its URN, or the caller's input if that is invalid
 * @param error the exception that a single-item call would have thrown
 * @param key the key or address that the caller supplied
 * @serial exclude
 */
@SuppressWarnings("InvalidBlockTag") // Javadoc requires @serial on serializable records
public record BatchFailure(int index, String urn, ThemisException error, String key)
    implements Serializable {}
