package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.CollectionSchema;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Separates the system attributes {@code _key}, {@code _id} and {@code _rev} from a document.
 *
 * <p>The server derives these attributes and never stores them. Stripping them lets a document that
 * was read be written back.
 *
 * @param address the address in the document, or null if it has none
 * @param document the remaining fields
 */
record SystemAttributes(@Nullable Address address, Json.Encoded document) {

  private static final String KEY = "_key";
  private static final String ID = "_id";
  private static final String REV = "_rev";

  /**
   * Splits a document. Throws EncodingException, or InvalidUrnException or ConfigurationException
   * for an invalid key.
   *
   * @param template the URN of any entity of the collection
   */
  static SystemAttributes of(Json json, Object document, Urn template) {
    Json.Encoded encoded = new Json.Encoded(json.encodeDocument(document));
    Map<String, JsonNode> attributes = new HashMap<>();
    Json.Encoded rest = extract(encoded, attributes);
    JsonNode key = attributes.get(KEY);
    JsonNode id = attributes.get(ID);
    if (isAbsent(key)) {
      return new SystemAttributes(isAbsent(id) ? null : address(template, id, ID), rest);
    }
    Address address = address(template, key, KEY);
    // An _id from another collection only indicates a copy, and is ignored.
    if (id != null && id.isTextual() && id.textValue().startsWith(template.collection() + "/")) {
      checkSame(address, address(template, id, ID));
    }
    return new SystemAttributes(address, rest);
  }

  /** Encodes a document whose key is given separately: an application object loses its own. */
  static Json.Encoded encodeForKey(Json json, Object document) {
    Json.Encoded encoded = new Json.Encoded(json.encodeDocument(document));
    return isTyped(document) ? extract(encoded, new HashMap<>()) : encoded;
  }

  /** Whether a document is an application object, whose system attributes a typed read fills. */
  static boolean isTyped(Object document) {
    return !(document instanceof Map
        || Json.isTree(document.getClass())
        || document instanceof Json.Encoded);
  }

  /** Returns the name, or the UUID if unnamed. */
  static String keyOf(Address address) {
    return address.name() == null ? address.urn().uuid() : address.name();
  }

  /** Derives a document's primary key as the server does; null if that is impossible. */
  static @Nullable String primaryKeyOf(ObjectNode document, CollectionSchema schema) {
    List<String> columns = schema.primaryKey();
    StringJoiner key = new StringJoiner(",");
    for (String column : columns) {
      JsonNode value =
          document.has(column) || schema.generated().has(column)
              ? document.path(column)
              : schema.schema().path("properties").path(column).path("default");
      if (!value.isTextual() && !value.isIntegralNumber()) {
        return null;
      }
      String text = value.asText();
      key.add(columns.size() == 1 ? text : text.replace("%", "%25").replace(",", "%2C"));
    }
    return RowKeys.of(key.toString());
  }

  static Json.Encoded extract(Json.Encoded encoded, Map<String, JsonNode> attributes) {
    // Most documents have no such attribute and need not be parsed.
    return new String(encoded.json(), StandardCharsets.ISO_8859_1).contains("\"_")
        ? EncodedFields.extract(encoded, Set.of(KEY, ID, REV), attributes)
        : encoded;
  }

  private static boolean isAbsent(@Nullable JsonNode value) {
    return value == null || value.isNull();
  }

  private static Address address(Urn template, @Nullable JsonNode value, String member) {
    if (value == null || !value.isTextual()) {
      throw new ConfigurationException(member + " must be a string, got " + value);
    }
    String text = value.textValue();
    if (member.equals(ID)
        && text.indexOf('/') >= 0
        && !text.startsWith(template.collection() + "/")) {
      throw new ConfigurationException(
          "_id must refer to collection " + template.collection() + ", got '" + text + "'");
    }
    return Address.of(template, text);
  }

  private static void checkSame(Address byKey, Address byId) {
    if (!byKey.urn().equals(byId.urn())) {
      throw new ConfigurationException(
          "the document's _key '"
              + keyOf(byKey)
              + "' does not match its _id '"
              + keyOf(byId)
              + "'");
    }
  }
}
