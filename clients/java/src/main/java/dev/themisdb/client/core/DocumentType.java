package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import java.lang.reflect.Type;

/**
 * The type of a DocumentCollection: its reads give {@code _key} and {@code _rev}, also in maps, and
 * its unknown fields are errors.
 */
final class DocumentType<T> extends TypeReference<T> {

  private final Type type;

  DocumentType(TypeReference<T> type) {
    this.type = type.getType();
  }

  @Override
  public Type getType() {
    return type;
  }
}
