package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.CollectionSchema;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Documents that say what they are called: {@code _key}, {@code _id} and {@code _rev}, as queries
 * and handles give them.
 *
 * <p>The database makes these members itself and stores none of them. So what was read can be
 * written again: the key that a document says is its name, and the rest is stored. A key that
 * contradicts another one is an error, never a choice.
 *
 * @param address what the document says that it is, null where it says nothing
 * @param document it without that
 */
record SystemAttributes(@Nullable Address address, Json.Encoded document) {

  private static final String KEY = "_key";
  private static final String ID = "_id";
  private static final String REV = "_rev";

  /**
   * Takes a document apart; throws EncodingException, and InvalidUrnException or
   * ConfigurationException where it says what can be no key of the collection.
   *
   * @param any the URN of any entity of the collection
   */
  static SystemAttributes of(Json json, Object document, Urn any) {
    Json.Encoded encoded = new Json.Encoded(json.encodeDocument(document));
    // Of most documents a look at their bytes is enough.
    if (!new String(encoded.json(), StandardCharsets.ISO_8859_1).contains("\"_")) {
      return new SystemAttributes(null, encoded);
    }
    ObjectNode members = json.document(encoded);
    JsonNode key = members.remove(KEY);
    JsonNode id = members.remove(ID);
    if (key == null && id == null && members.remove(REV) == null) {
      return new SystemAttributes(null, encoded);
    }
    members.remove(REV);
    Json.Encoded rest = new Json.Encoded(json.encodeDocument(members));
    if (isAbsent(key)) {
      return new SystemAttributes(isAbsent(id) ? null : address(any, id, ID), rest);
    }
    Address address = address(any, key, KEY);
    // An _id of another collection tells where it was copied from.
    if (id != null && id.isTextual() && id.textValue().startsWith(any.collection() + "/")) {
      checkSame(address, address(any, id, ID));
    }
    return new SystemAttributes(address, rest);
  }

  /** A document that is to be written under a key, without what it says of that. */
  static Json.Encoded under(Json json, CharSequence key, Object document, Urn any) {
    SystemAttributes found = of(json, document, any);
    if (found.address != null) {
      checkSame(found.address, Address.of(any, key));
    }
    return found.document;
  }

  /** What it is called within its collection. */
  static String keyOf(Address address) {
    return address.name() == null ? address.urn().uuid() : address.name();
  }

  /** The key that a schema makes of a document, as the server does; null if it makes none. */
  static @Nullable String primaryKeyOf(ObjectNode document, CollectionSchema schema) {
    List<String> columns = schema.primaryKey();
    StringJoiner key = new StringJoiner(",");
    for (String column : columns) {
      JsonNode value =
          document.has(column)
              ? document.get(column)
              : schema.schema().path("properties").path(column).path("default");
      if (!value.isTextual() && !value.isIntegralNumber()) {
        return null;
      }
      String text = value.asText();
      key.add(columns.size() == 1 ? text : text.replace("%", "%25").replace(",", "%2C"));
    }
    return key.toString();
  }

  private static boolean isAbsent(@Nullable JsonNode value) {
    return value == null || value.isNull();
  }

  private static Address address(Urn any, @Nullable JsonNode value, String member) {
    if (value == null || !value.isTextual()) {
      throw new ConfigurationException("the " + member + " of a document is a text");
    }
    String text = value.textValue();
    if (member.equals(ID) && text.indexOf('/') >= 0 && !text.startsWith(any.collection() + "/")) {
      throw new ConfigurationException(
          "the document is of another collection than " + any.collection() + ": '" + text + "'");
    }
    return Address.of(any, text);
  }

  private static void checkSame(Address said, Address wanted) {
    if (!said.urn().equals(wanted.urn())) {
      throw new ConfigurationException(
          "the document says that it is '"
              + keyOf(said)
              + "', and is to be written as '"
              + keyOf(wanted)
              + "'");
    }
  }
}
