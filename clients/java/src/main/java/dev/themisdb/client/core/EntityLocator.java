package dev.themisdb.client.core;

import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ModelMismatchException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An entity as its caller names it, before it is known where that is.
 *
 * @param model the model, null where the text says it or the catalogue has to
 * @param collection the collection, null where the text says it
 * @param text a key, or an address
 */
public record EntityLocator(
    @Nullable String model, @Nullable String collection, CharSequence text) {

  /**
   * A key of a collection.
   *
   * @param model the collection's model
   * @param collection the collection
   * @param key a name or a uuid
   * @return where that is
   */
  public static EntityLocator of(String model, String collection, CharSequence key) {
    return new EntityLocator(model, collection, key);
  }

  /**
   * An address.
   *
   * @param address a URN, or {@code collection/key}
   * @return where that is
   */
  public static EntityLocator of(CharSequence address) {
    return new EntityLocator(null, null, address);
  }

  /**
   * Goes on with the address of the entity; throws what says that there can be none.
   *
   * @param asked what the call says of namespace and time
   */
  <T> Step<T> then(Core core, Asked asked, Function<Address, Step<T>> next) {
    String place = core.namespace(asked.namespace);
    if (model != null && collection != null) {
      return next.apply(Address.of(Address.anyOf(model, place, collection), text));
    }
    String in = Address.collectionOf(text.toString());
    if (in == null) {
      return next.apply(new Address(Urn.parse(text), null));
    }
    Checks.name(in, "collection");
    Function<String, Step<T>> go =
        found -> next.apply(Address.of(Address.anyOf(found, place, in), text));
    String known = core.models.known(place, in);
    if (known == null) {
      return core.models.ask(core, place, in, asked).then(go);
    }
    return Step.recovering(
        () -> go.apply(known),
        error -> {
          if (!(error instanceof ModelMismatchException)) {
            throw error;
          }
          // The collection was dropped, and made anew with another model.
          return core.models.ask(core, place, in, asked).then(go);
        });
  }

  /**
   * What a call says beside what it is about.
   *
   * @param namespace the call's, null for the client's
   * @param timeout the call's, null for the client's
   * @param began since when that counts
   */
  record Asked(@Nullable String namespace, @Nullable Duration timeout, long began) {}
}
