package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.QueryOptions;
import dev.themisdb.client.QueryResult;
import dev.themisdb.client.generated.Operation;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** SQL statements, as flows. They only read, so they are retried like any read. */
public final class SqlFlows {

  private static final Map<Class<?>, String> TYPES =
      Map.of(
          BigDecimal.class, "decimal",
          Instant.class, "timestamp",
          OffsetDateTime.class, "timestamp",
          ZonedDateTime.class, "timestamp",
          LocalDateTime.class, "timestamp",
          LocalDate.class, "date",
          LocalTime.class, "time",
          Duration.class, "interval",
          UUID.class, "uuid",
          byte[].class, "blob");

  private SqlFlows() {}

  /**
   * Runs a statement and fetches all of its rows.
   *
   * @param <T> the row type
   * @param core the client's state
   * @param text the statement
   * @param rowType the row type
   * @param params the parameters, by position
   * @param options the call options
   * @return all rows
   */
  public static <T> Step<QueryResult<T>> all(
      Core core, String text, TypeReference<T> rowType, List<?> params, QueryOptions options) {
    Rows<T> rows = rows(core, text, rowType, params, options, QueryFlows.PAGE_SIZE_MAX);
    return QueryFlows.all(rows.restartable(), core.clock.getAsLong());
  }

  /**
   * Prepares a statement without starting it.
   *
   * @param <T> the row type
   * @param core the client's state
   * @param text the statement
   * @param rowType the row type
   * @param params the parameters, by position
   * @param options the call options
   * @return its row buffer and cursor
   */
  public static <T> Rows<T> rows(
      Core core, String text, TypeReference<T> rowType, List<?> params, QueryOptions options) {
    return rows(core, text, rowType, params, options, Rows.PAGE_SIZE);
  }

  private static <T> Rows<T> rows(
      Core core,
      String text,
      TypeReference<T> rowType,
      List<?> params,
      QueryOptions options,
      int pageSize) {
    Map<String, @Nullable Object> named = new LinkedHashMap<>();
    for (Object value : params) {
      named.put(Integer.toString(named.size() + 1), value);
    }
    Rows<T> rows = new Rows<>(core, text, rowType, named, options, pageSize);
    return rows.ofSql()
        .openedBy(
            QueryFlows.queryCall(core, Operation.QUERY_SQL, text, named, options, rows.pageSize));
  }

  /** Returns the types of the parameters whose JSON does not show them. */
  static ObjectNode typesOf(Map<String, ?> params) {
    ObjectNode types = Json.object();
    params.forEach(
        (name, value) -> {
          String type = typeOf(value);
          if (type != null) {
            types.put(name, type);
          }
        });
    return types;
  }

  private static @Nullable String typeOf(@Nullable Object value) {
    if (value instanceof Optional<?> optional) {
      return typeOf(optional.orElse(null));
    }
    if (value instanceof Object[] items) {
      return typeOf(Arrays.asList(items));
    }
    if (value instanceof Collection<?> items) {
      return items.stream().map(SqlFlows::typeOf).filter(Objects::nonNull).findFirst().orElse(null);
    }
    return value == null ? null : TYPES.get(value.getClass());
  }
}
