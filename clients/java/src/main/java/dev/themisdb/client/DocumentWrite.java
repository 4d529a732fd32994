package dev.themisdb.client;

import org.jspecify.annotations.Nullable;

/**
 * The result of writing one document.
 *
 * @param key its key
 * @param rev its new {@code _rev}; null in a transaction, whose commit assigns it
 * @param created whether the document is new; null for a put in a transaction, which does not read
 *     it
 * @param writeId the id in the history, by which an admin can undo it; null in a transaction
 * @param undoable whether the history has what an undo needs; false in a transaction
 */
public record DocumentWrite(
    String key,
    @Nullable String rev,
    @Nullable Boolean created,
    @Nullable String writeId,
    boolean undoable) {}
