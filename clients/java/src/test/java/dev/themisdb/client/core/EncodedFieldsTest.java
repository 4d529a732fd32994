package dev.themisdb.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EncodedFieldsTest {
  private static final Set<String> NAMES = Set.of("_key", "_id");
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final List<String> FIELDS =
      List.of(
          "'_key':'a,}'",
          "\n '_id' : [1, {'a': null}] ",
          "'\\u005fkey':'é😀'",
          "'_keys':1",
          "'':'\\\\'",
          "'\\'':'\\',\\'_key\\':['",
          "'inner':{'a':[],'_key':'b'}");

  @Test
  void agreesWithJacksonForEveryOrderOfAwkwardFields() throws IOException {
    check("{}");
    check("{ }");
    for (String first : FIELDS) {
      check("{" + first + "}\n");
      for (String second : FIELDS) {
        for (String third : FIELDS) {
          check("{" + String.join(",", first, second, third) + "}");
        }
      }
    }
  }

  @Test
  void numbersKeepTheirDigits() {
    assertEquals(
        "{\"a\":1.10,\"_b\":1e400}",
        extract("{\"a\":1.10,\"_key\":\"k\",\"_b\":1e400}", new HashMap<>()));
  }

  private static void check(String singleQuoted) throws IOException {
    String json = singleQuoted.replace('\'', '"');
    ObjectNode whole = (ObjectNode) MAPPER.readTree(json);
    Map<String, JsonNode> extracted = new HashMap<>();
    JsonNode rest = MAPPER.readTree(extract(json, extracted));
    for (String name : NAMES) {
      assertEquals(whole.remove(name), extracted.get(name), json);
    }
    assertEquals(whole, rest, json);
  }

  private static String extract(String json, Map<String, JsonNode> extracted) {
    Json.Encoded document = new Json.Encoded(json.getBytes(UTF_8));
    return new String(EncodedFields.extract(document, NAMES, extracted).json(), UTF_8);
  }
}
