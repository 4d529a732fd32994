package dev.themisdb.client;

import dev.themisdb.client.generated.Model;
import org.jspecify.annotations.Nullable;

/**
 * Where {@link ThemisClient#collection} finds a collection, and what its first write creates.
 *
 * @param namespace the namespace; null for the client's
 * @param model the model of the collection if a write creates it; null for the usual one. An
 *     existing collection keeps its own
 */
public record HandleOptions(@Nullable String namespace, @Nullable Model model) {

  /** No option is set. */
  public static final HandleOptions DEFAULT = new HandleOptions(null, null);

  /**
   * Returns a copy with another namespace.
   *
   * @param name the namespace
   * @return new options
   */
  public HandleOptions withNamespace(String name) {
    return new HandleOptions(name, model);
  }

  /**
   * Returns a copy with another model.
   *
   * @param created the model of the collection if a write creates it
   * @return new options
   */
  public HandleOptions withModel(Model created) {
    return new HandleOptions(namespace, created);
  }
}
