package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.generated.CollectionSchema;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.SequenceValue;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Makes the key of a row that lacks generated primary key values. The server takes them from it.
 */
final class GeneratedKeys {

  private static final String SEQUENCE = "sequence:";
  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS");

  private GeneratedKeys() {}

  /** Yields a new key; empty if the row lacks no such value, or if any new UUID will do. */
  static Step<Optional<String>> generate(
      Core core, CollectionRef collection, ObjectNode document, CollectionSchema schema) {
    List<String> columns = schema.primaryKey();
    List<String> generated = columns.stream().filter(schema.generated()::has).toList();
    if (generated.isEmpty()
        || (columns.size() == 1 && kind(schema, columns.get(0)).equals("uuid"))) {
      return Step.done(Optional.empty());
    }
    Step<ObjectNode> filled = Step.done(document);
    for (String column : generated) {
      filled = filled.then(row -> fill(core, collection, row, column, kind(schema, column)));
    }
    return filled.map(row -> Optional.ofNullable(SystemAttributes.primaryKeyOf(row, schema)));
  }

  private static String kind(CollectionSchema schema, String column) {
    return schema.generated().path(column).asText();
  }

  private static Step<ObjectNode> fill(
      Core core, CollectionRef collection, ObjectNode row, String column, String kind) {
    if (row.hasNonNull(column)) {
      return Step.done(row);
    }
    if (!kind.startsWith(SEQUENCE)) {
      return Step.done(row.put(column, valueOf(kind)));
    }
    var options = CallOptions.builder().namespace(collection.namespace()).build();
    return nextValue(core, kind.substring(SEQUENCE.length()), collection.name(), options)
        .map(next -> row.put(column, next));
  }

  /** Draws from a sequence. A number for an insert into a collection needs only that privilege. */
  static Step<Long> nextValue(
      Core core, String sequence, @Nullable String collection, CallOptions options) {
    var request = new RequestBuilder(Operation.NEXT_VALUE, options);
    request.path("sequence", sequence, RequestBuilder.NAME);
    request.query("collection", collection, null);
    return request.send(core, SequenceValue.class, SequenceValue::value);
  }

  private static @Nullable String valueOf(String kind) {
    LocalDateTime now = LocalDateTime.now(ZoneOffset.UTC);
    return switch (kind) {
      case "now" -> TIMESTAMP.format(now) + "Z";
      case "now_without_zone" -> TIMESTAMP.format(now);
      case "today" -> now.toLocalDate().toString();
      case "now_sql" -> TIMESTAMP.format(now).substring(0, 19).replace('T', ' ');
      case "uuid" -> UUID.randomUUID().toString();
      default -> null;
    };
  }
}
