package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.errors.ConfigurationException;
import java.lang.reflect.Type;
import java.util.Map;

/**
 * Adapts a class to a TypeReference, so that flows handle plain and generic types alike.
 *
 * @param <T> the type
 */
public final class ClassReference<T> extends TypeReference<T> {

  private final Class<T> type;

  /**
   * Wraps a class.
   *
   * @param type the class
   */
  public ClassReference(Class<T> type) {
    this.type = type;
  }

  /**
   * Wraps the document class of a typed collection, which must not be a raw generic type.
   *
   * @param <T> the document type
   * @param type the document type
   * @return the reference
   */
  public static <T> TypeReference<T> ofDocument(Class<T> type) {
    if (type.getTypeParameters().length > 0 && !Map.class.isAssignableFrom(type)) {
      String name = type.getSimpleName();
      throw new ConfigurationException(
          name
              + " is generic; pass new TypeReference<"
              + name
              + "<...>>() {} instead of its class");
    }
    return new ClassReference<>(type);
  }

  @Override
  public Type getType() {
    return type;
  }
}
