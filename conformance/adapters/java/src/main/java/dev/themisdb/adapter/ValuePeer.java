package dev.themisdb.adapter;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.themisdb.client.Database;
import dev.themisdb.client.Themis;
import dev.themisdb.client.ThemisClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Writes and reads native values for {@code conformance/interop}. */
public final class ValuePeer {
  private static final HexFormat HEX = HexFormat.of();

  record Sample(
      Instant at,
      BigDecimal amount,
      double ratio,
      BigInteger count,
      byte[] blob,
      UUID id,
      Optional<String> text,
      List<Sample> children) {
    Description describe() {
      return new Description(
          Long.toString(at.toEpochMilli()),
          amount.toPlainString(),
          Double.toString(ratio),
          count.toString(),
          HEX.formatHex(blob),
          id.toString(),
          text.map(value -> HEX.formatHex(value.getBytes(UTF_8))).orElse(null),
          children.stream().map(Sample::describe).toList());
    }
  }

  record Description(
      String at,
      String amount,
      String ratio,
      String count,
      String blob,
      String id,
      String text,
      List<Description> children) {
    Sample build() {
      return new Sample(
          Instant.ofEpochMilli(Long.parseLong(at)),
          new BigDecimal(amount),
          Double.parseDouble(ratio),
          new BigInteger(count),
          HEX.parseHex(blob),
          UUID.fromString(id),
          Optional.ofNullable(text).map(hex -> new String(HEX.parseHex(hex), UTF_8)),
          children.stream().map(Description::build).toList());
    }
  }

  record Request(String op, String key, Description sample, String query) {}

  private ValuePeer() {}

  /** Answers each line of standard input; the argument is the URL of a node. */
  public static void main(String[] arguments) throws IOException {
    ObjectMapper json = new ObjectMapper();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try (ThemisClient db = new ThemisClient(arguments[0]);
        Database database = Themis.connect(arguments[0])) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        JsonNode request = json.readTree(line);
        Map<String, Object> reply;
        try {
          Object result =
              request.has("kind")
                  ? new TypeMatrix(database, json.treeToValue(request, TypeMatrix.Request.class))
                      .execute()
                  : execute(db, json.treeToValue(request, Request.class));
          reply = Collections.singletonMap("result", result);
        } catch (RuntimeException error) {
          reply = Map.of("error", error.toString());
        }
        System.out.println(json.writeValueAsString(reply));
      }
    }
  }

  private static Description execute(ThemisClient db, Request request) {
    var samples = db.collection("samples", Sample.class);
    String key = request.key();
    return switch (request.op()) {
      case "put" -> {
        samples.put(key, request.sample().build());
        yield null;
      }
      case "bind" -> {
        db.query(request.query(), Map.of("key", key, "sample", request.sample().build()));
        yield null;
      }
      case "get" -> samples.get(key).orElseThrow().describe();
      case "find" -> samples.findOne(Map.of("_key", key)).orElseThrow().describe();
      default -> throw new IllegalArgumentException("unknown operation " + request.op());
    };
  }
}
