package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;

/** Cuts top-level fields out of an encoded document, without parsing the others. */
final class EncodedFields {
  private EncodedFields() {}

  /** Moves the fields with these names, which all begin with an underscore, into a map. */
  static Json.Encoded extract(
      Json.Encoded document, Set<String> names, Map<String, JsonNode> extracted) {
    byte[] json = document.json();
    int closing = json.length - 1;
    while (json[closing] >= 0 && json[closing] <= ' ') {
      closing--;
    }
    ByteArrayOutputStream rest = new ByteArrayOutputStream(json.length);
    rest.write('{');
    int start = 1;
    while (start < closing) {
      int end = fieldEnd(json, start, closing);
      Map.Entry<String, JsonNode> field =
          mayBeginWithUnderscore(json, start, end)
              ? Json.field(new String(json, start, end - start, StandardCharsets.UTF_8))
              : null;
      if (field != null && names.contains(field.getKey())) {
        extracted.put(field.getKey(), field.getValue());
      } else {
        if (rest.size() > 1) {
          rest.write(',');
        }
        rest.write(json, start, end - start);
      }
      start = end + 1;
    }
    rest.write(json[closing]);
    return new Json.Encoded(rest.toByteArray());
  }

  /** The index of the comma after a field, or of the document's closing brace. */
  private static int fieldEnd(byte[] json, int start, int closing) {
    int depth = 0;
    int at = start;
    while (at < closing && (json[at] != ',' || depth > 0)) {
      switch (json[at]) {
        case '"' -> at = stringEnd(json, at + 1, closing);
        case '{', '[' -> depth++;
        case '}', ']' -> depth--;
        default -> {}
      }
      at++;
    }
    return Math.min(at, closing);
  }

  private static int stringEnd(byte[] json, int start, int closing) {
    int at = start;
    while (at < closing && json[at] != '"') {
      at += json[at] == '\\' ? 2 : 1;
    }
    return at;
  }

  private static boolean mayBeginWithUnderscore(byte[] json, int start, int end) {
    int at = start;
    while (at < end && json[at] != '"') {
      at++;
    }
    return at < end && (json[at + 1] == '_' || json[at + 1] == '\\');
  }
}
