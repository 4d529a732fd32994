package dev.themisdb.client.errors;

import org.jspecify.annotations.Nullable;

/** A value cannot be encoded as a JSON document, or decoded as the requested type. */
public final class EncodingException extends ThemisException {

  private static final long serialVersionUID = 1L;

  /** The key of the document. */
  private final @Nullable String key;

  /** The path of the field. */
  private final @Nullable String field;

  /** Whether the call has written. */
  private final boolean applied;

  /** The id of that write. */
  private final @Nullable String writeId;

  /** The position of a feed after the change. */
  private final @Nullable String position;

  /**
   * Creates an instance.
   *
   * @param message the detail message
   * @param cause the cause, or null
   */
  public EncodingException(String message, @Nullable Throwable cause) {
    this(message, cause, null, null, false, null, null);
  }

  /**
   * Creates an instance for a value that its type refuses.
   *
   * @param message the detail message
   * @param key the key of its document, or null
   * @param field the path of its field, or null
   */
  public EncodingException(String message, @Nullable String key, @Nullable String field) {
    this(message, null, key, field, false, null, null);
  }

  private EncodingException(
      String message,
      @Nullable Throwable cause,
      @Nullable String key,
      @Nullable String field,
      boolean applied,
      @Nullable String writeId,
      @Nullable String position) {
    super(message, cause);
    this.key = key;
    this.field = field;
    this.applied = applied;
    this.writeId = writeId;
    this.position = position;
  }

  /**
   * Returns this error as that of a write whose result cannot be read.
   *
   * @param id the id of the write, or null
   * @return a copy
   */
  public EncodingException afterWrite(@Nullable String id) {
    String message =
        "the write" + (id == null ? "" : " " + id) + " was applied, but " + getMessage();
    return new EncodingException(message, getCause(), key, field, true, id, null);
  }

  /**
   * Returns this error as that of a change in a feed.
   *
   * @param after the position after the change
   * @return a copy
   */
  public EncodingException inFeed(String after) {
    String message = getMessage() + "; the feed goes on after this change";
    return new EncodingException(message, getCause(), key, field, false, null, after);
  }

  /**
   * Returns the key of the document that cannot be read.
   *
   * @return it, or null if there is none
   */
  public @Nullable String key() {
    return key;
  }

  /**
   * Returns the field that its type refuses.
   *
   * @return its stored path, or null if it is the whole value
   */
  public @Nullable String field() {
    return field;
  }

  /**
   * Returns whether the call has written, and only its result cannot be read.
   *
   * @return true if it must not be repeated
   */
  public boolean applied() {
    return applied;
  }

  /**
   * Returns the id of the write that was applied.
   *
   * @return it, or null if there is none
   */
  public @Nullable String writeId() {
    return writeId;
  }

  /**
   * Returns the position of a feed after the change that cannot be read.
   *
   * @return it, or null outside a feed
   */
  public @Nullable String position() {
    return position;
  }
}
