package dev.themisdb.adapter;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.themisdb.client.Database;
import dev.themisdb.client.DocumentCollection;
import dev.themisdb.client.FindOptions;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/** The operations of {@code conformance/interop/test_type_matrix.py}. */
final class TypeMatrix {

  record Request(
      String op,
      String kind,
      boolean typed,
      String key,
      String target,
      String value,
      String operator,
      String query) {}

  record Row<V>(String _key, V v, String note) {}

  private final Database db;
  private final Request request;

  TypeMatrix(Database db, Request request) {
    this.db = db;
    this.request = request;
  }

  Object execute() {
    return switch (request.kind()) {
      case "instant" -> onType(new TypeReference<Row<Instant>>() {}, Instant::parse);
      case "local_datetime" ->
          onType(new TypeReference<Row<LocalDateTime>>() {}, LocalDateTime::parse);
      case "local_time" -> onType(new TypeReference<Row<LocalTime>>() {}, LocalTime::parse);
      case "date" -> onType(new TypeReference<Row<LocalDate>>() {}, LocalDate::parse);
      case "duration" -> onType(new TypeReference<Row<Duration>>() {}, TypeMatrix::duration);
      case "decimal" -> onType(new TypeReference<Row<BigDecimal>>() {}, BigDecimal::new);
      case "integer" -> onType(new TypeReference<Row<BigInteger>>() {}, BigInteger::new);
      case "uuid" -> onType(new TypeReference<Row<UUID>>() {}, UUID::fromString);
      case "bytes" -> onType(new TypeReference<Row<byte[]>>() {}, HexFormat.of()::parseHex);
      default -> throw new IllegalArgumentException("unknown type " + request.kind());
    };
  }

  private static Duration duration(String nanoseconds) {
    return Duration.parse(
        "PT" + new BigDecimal(nanoseconds).movePointLeft(9).toPlainString() + "S");
  }

  private <V> Object onType(TypeReference<Row<V>> type, Function<String, V> parse) {
    V value = request.value() == null ? null : parse.apply(request.value());
    if (request.typed()) {
      return this.<Row<V>, V>onHandle(
          name -> db.collection(name, type), value, row -> row, row -> row);
    }
    return this.<Map<String, Object>, Object>onHandle(
        db::collection,
        value,
        row -> Map.of("_key", row._key(), "v", row.v(), "note", row.note()),
        map -> new Row<>((String) map.get("_key"), map.get("v"), (String) map.get("note")));
  }

  private <T, V> Object onHandle(
      Function<String, DocumentCollection<T>> collection,
      V value,
      Function<Row<V>, T> toDocument,
      Function<T, Row<V>> toRow) {
    DocumentCollection<T> rows = collection.apply(request.kind());
    Function<String, V> read = key -> rows.get(key).map(toRow).orElseThrow().v();
    Function<List<T>, Object> keys = found -> found.stream().map(toRow).map(Row::_key).toList();
    String key = request.key();
    return switch (request.op()) {
      case "write" -> rows.insert(toDocument.apply(new Row<>(key, value, ""))).key();
      case "holds" ->
          value instanceof BigDecimal decimal
              ? decimal.compareTo((BigDecimal) read.apply(key)) == 0
              : Objects.deepEquals(value, read.apply(key));
      case "copy" -> {
        T changed = toDocument.apply(new Row<>(key, read.apply(key), "changed"));
        yield collection.apply("copies").put(request.target(), changed).key();
      }
      case "filter" -> keys.apply(rows.find(Map.of("v", Map.of(request.operator(), value))));
      case "same" -> keys.apply(rows.find(Map.of("v", read.apply(key))));
      case "sort" -> keys.apply(rows.find(Map.of(), FindOptions.builder().sort("v").build()));
      case "bind" -> db.query(request.query(), Map.of("v", value));
      default -> throw new IllegalArgumentException("unknown operation " + request.op());
    };
  }
}
