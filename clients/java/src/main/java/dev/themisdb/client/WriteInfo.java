package dev.themisdb.client;

/**
 * A write that the server has acknowledged.
 *
 * @param writeId its id in the history, for {@link Database#undo(String)}
 * @param undoable false if the history does not have what an undo needs
 */
public record WriteInfo(String writeId, boolean undoable) {}
