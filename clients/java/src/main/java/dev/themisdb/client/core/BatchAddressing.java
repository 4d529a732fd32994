package dev.themisdb.client.core;

import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ConfigurationException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How the items of a batch are named: by keys of one collection, or by addresses.
 *
 * @param model the collection's model, null for addresses
 * @param collection the collection, null for addresses
 */
public record BatchAddressing(@Nullable String model, @Nullable String collection) {

  /** The items name URNs, or {@code collection/key}. */
  public static final BatchAddressing ANYWHERE = new BatchAddressing(null, null);

  /**
   * Keys as texts.
   *
   * @param keys texts and uuids
   * @return the same in their order; throws ConfigurationException for anything else
   */
  public static List<CharSequence> keys(Collection<?> keys) {
    List<CharSequence> found = new ArrayList<>(keys.size());
    for (Object key : keys) {
      found.add(key(key));
    }
    return found;
  }

  /**
   * A key as text.
   *
   * @param key a text or a uuid
   * @return its text; throws ConfigurationException for anything else
   */
  public static CharSequence key(Object key) {
    if (key instanceof CharSequence text) {
      return text;
    }
    if (key instanceof UUID uuid) {
      return uuid.toString();
    }
    throw new ConfigurationException(
        "a key is a text or a UUID, not a " + key.getClass().getSimpleName());
  }

  /**
   * Goes on with what finds the address of an item. Refuses at once what is no collection; an item
   * that is no key is refused when it is looked for.
   */
  <T> Step<T> then(
      Core core,
      EntityLocator.Asked asked,
      List<? extends CharSequence> names,
      Function<Function<CharSequence, Address>, Step<T>> next) {
    String place = core.namespace(asked.namespace());
    if (model != null && collection != null) {
      Urn any = Address.anyOf(model, place, collection);
      return next.apply(key -> Address.of(any, key));
    }
    Set<String> unknown = new LinkedHashSet<>();
    for (CharSequence name : names) {
      String in = Address.collectionOf(name.toString());
      if (in != null && Checks.isName(in)) {
        unknown.add(in);
      }
    }
    Map<String, Urn> found = new HashMap<>();
    return ask(core, place, asked, new ArrayDeque<>(unknown), found)
        .then(done -> next.apply(address -> find(found, address)));
  }

  /** Asks for the models of the collections that addresses name without one, one by one. */
  private static Step<Boolean> ask(
      Core core,
      String place,
      EntityLocator.Asked asked,
      Deque<String> unknown,
      Map<String, Urn> found) {
    String in = unknown.poll();
    if (in == null) {
      return Step.done(true);
    }
    return core.models
        .ask(core, place, in, asked)
        .then(
            model -> {
              found.put(in, Address.anyOf(model, place, in));
              return ask(core, place, asked, unknown, found);
            });
  }

  private static Address find(Map<String, Urn> found, CharSequence address) {
    String in = Address.collectionOf(address.toString());
    if (in == null) {
      return new Address(Urn.parse(address), null);
    }
    Urn any = found.get(Checks.name(in, "collection"));
    if (any == null) {
      throw new IllegalStateException("nobody asked for the model of " + in);
    }
    return Address.of(any, address);
  }
}
