package dev.themisdb.client;

import dev.themisdb.client.generated.ChangeType;
import org.jspecify.annotations.Nullable;

/**
 * A change to one document.
 *
 * @param <T> the document type
 * @param type what happened
 * @param key the document's key
 * @param document the new document, or null if there is none
 * @param before the previous document, if there was one; without the option {@code changeImages},
 *     only if the history has it and it fits the type
 * @param event the untyped change, with its position and transaction
 */
public record DocumentChange<T>(
    ChangeType type, String key, @Nullable T document, @Nullable T before, Change event) {}
