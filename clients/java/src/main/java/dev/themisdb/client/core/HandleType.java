package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import java.lang.reflect.Type;

/**
 * The type of a typed handle. Its reads always fill the key, and writes go by that key.
 *
 * @param <T> the document type
 */
public final class HandleType<T> extends TypeReference<T> {

  private final Type type;

  /**
   * Wraps a type.
   *
   * @param type the handle's type
   */
  public HandleType(TypeReference<T> type) {
    this.type = type.getType();
  }

  @Override
  public Type getType() {
    return type;
  }
}
