package dev.themisdb.client.core;

import dev.themisdb.client.Key;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.InvalidNameException;
import org.jspecify.annotations.Nullable;

/**
 * The resolved address of an entity.
 *
 * @param urn its URN
 * @param name its name, null if it was addressed by its uuid
 */
record Address(Urn urn, @Nullable String name) {

  private static final String ANY_UUID = "ffffffff-ffff-ffff-ffff-ffffffffffff";

  /** The URN of some entity of a collection; throws InvalidUrnException for what is none. */
  static Urn anyOf(String model, String namespace, String collection) {
    return Urn.of(model, namespace, collection, ANY_UUID);
  }

  /**
   * The address of a key; throws InvalidUrnException.
   *
   * @param any the URN of any entity of the collection
   * @param key a name or a uuid; or an address that says the collection once more, as queries
   *     answer it
   */
  static Address of(Urn any, CharSequence key) {
    String text = key.toString();
    if (isUrn(text)) {
      Urn urn = Urn.parse(key);
      if (!urn.equals(any.withUuid(urn.uuid()))) {
        String where = any.model() + " " + any.namespace() + "/" + any.collection();
        throw new InvalidNameException(urn + " is not in " + where);
      }
      return new Address(urn, null);
    }
    String inside = any.collection() + "/";
    String plain = text.startsWith(inside) ? text.substring(inside.length()) : text;
    if (Key.looksLikeUuid(plain)) {
      // If it is none, this says where it is not.
      return new Address(any.withUuid(plain), null);
    }
    Key read = Key.of(plain);
    return new Address(any.withUuid(read.uuid()), read.name());
  }

  /**
   * Whether a text is meant to be a URN of ours, right or wrong; others are names like any text.
   */
  static boolean isUrn(String text) {
    return text.regionMatches(true, 0, "urn:themis:", 0, 11);
  }

  /** The collection of an address that does not say its model; null for a URN. */
  static @Nullable String collectionOf(String address) {
    int slash = address.indexOf('/');
    return slash < 0 || isUrn(address) ? null : address.substring(0, slash);
  }
}
