// Generated from QueryCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.core.ClassReference;
import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.QueryFlows;
import dev.themisdb.client.core.Rows;
import dev.themisdb.client.core.SqlFlows;
import dev.themisdb.client.core.Step;
import dev.themisdb.client.generated.QueryPlan;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The client's query methods. */
public sealed interface AsyncQueryCalls permits AsyncThemisClient {

  /**
   * Runs a query and fetches all of its rows. Fails with {@code QueryException}, whose message
   * shows the location of the error.
   *
   * @param text the query in AQL
   * @return the rows
   */
  default CompletableFuture<QueryResult<JsonNode>> query(String text) {
    return query(text, JsonNode.class, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and fetches all of its rows. Fails with {@code QueryException}, whose message
   * shows the location of the error.
   *
   * @param text the query in AQL
   * @param params the bind parameters: key {@code to} for {@code @to}, and key {@code @from} for
   *     the collection parameter {@code @@from}
   * @return the rows
   */
  default CompletableFuture<QueryResult<JsonNode>> query(String text, Map<String, ?> params) {
    return query(text, JsonNode.class, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and fetches all of its rows. Fails with {@code QueryException}, whose message
   * shows the location of the error.
   *
   * @param text the query in AQL
   * @param params the bind parameters: key {@code to} for {@code @to}, and key {@code @from} for
   *     the collection parameter {@code @@from}
   * @param options the options of this query; the timeout applies to all rows
   * @return the rows
   */
  default CompletableFuture<QueryResult<JsonNode>> query(
      String text, Map<String, ?> params, QueryOptions options) {
    return query(text, JsonNode.class, params, options);
  }

  /**
   * Runs a query and fetches all of its rows as objects. Fails with {@code QueryException}, whose
   * message shows the location of the error.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType the row type: a record, a bean, or a scalar such as {@code String}
   * @return the rows
   */
  default <T> CompletableFuture<QueryResult<T>> query(String text, Class<T> rowType) {
    return query(text, rowType, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and fetches all of its rows as objects. Fails with {@code QueryException}, whose
   * message shows the location of the error.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @return the rows
   */
  default <T> CompletableFuture<QueryResult<T>> query(String text, TypeReference<T> rowType) {
    return query(text, rowType, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and fetches all of its rows as objects. Fails with {@code QueryException}, whose
   * message shows the location of the error.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType the row type: a record, a bean, or a scalar such as {@code String}
   * @param params the bind parameters: key {@code to} for {@code @to}, and key {@code @from} for
   *     the collection parameter {@code @@from}
   * @return the rows
   */
  default <T> CompletableFuture<QueryResult<T>> query(
      String text, Class<T> rowType, Map<String, ?> params) {
    return query(text, rowType, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and fetches all of its rows as objects. Fails with {@code QueryException}, whose
   * message shows the location of the error.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param params the bind parameters: key {@code to} for {@code @to}, and key {@code @from} for
   *     the collection parameter {@code @@from}
   * @return the rows
   */
  default <T> CompletableFuture<QueryResult<T>> query(
      String text, TypeReference<T> rowType, Map<String, ?> params) {
    return query(text, rowType, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and fetches all of its rows as objects. Fails with {@code QueryException}, whose
   * message shows the location of the error.
   *
   * <p>A query that writes is retried with an idempotency key, and applies once. A read whose
   * cursor is lost runs again.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType the row type: a record, a bean, or a scalar such as {@code String}
   * @param params the bind parameters: key {@code to} for {@code @to}, and key {@code @from} for
   *     the collection parameter {@code @@from}
   * @param options the options of this query; the timeout applies to all rows
   * @return the rows
   */
  default <T> CompletableFuture<QueryResult<T>> query(
      String text, Class<T> rowType, Map<String, ?> params, QueryOptions options) {
    return query(text, new ClassReference<>(rowType), params, options);
  }

  /**
   * Runs a query and fetches all of its rows as objects. Fails with {@code QueryException}, whose
   * message shows the location of the error.
   *
   * <p>A query that writes is retried with an idempotency key, and applies once. A read whose
   * cursor is lost runs again.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param params the bind parameters: key {@code to} for {@code @to}, and key {@code @from} for
   *     the collection parameter {@code @@from}
   * @param options the options of this query; the timeout applies to all rows
   * @return the rows
   */
  default <T> CompletableFuture<QueryResult<T>> query(
      String text, TypeReference<T> rowType, Map<String, ?> params, QueryOptions options) {
    return run(() -> QueryFlows.all(core(), text, rowType, params, options));
  }

  /**
   * Runs AQL statements as one serializable transaction, in one request.
   *
   * @param text statements separated by semicolons: queries, assertions, and LETs that later
   *     statements can use
   * @return the rows of the last statement
   */
  default CompletableFuture<QueryResult<JsonNode>> runScript(String text) {
    return runScript(text, JsonNode.class, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs AQL statements as one serializable transaction, in one request.
   *
   * <p>If a statement or an {@code ASSERT} fails, nothing is written. The server repeats the script
   * after a conflict. If its response is lost, it is resent with the same idempotency key, so it
   * applies once.
   *
   * @param text statements separated by semicolons: queries, assertions, and LETs that later
   *     statements can use
   * @param params the bind parameters, which all statements share
   * @return the rows of the last statement
   */
  default CompletableFuture<QueryResult<JsonNode>> runScript(String text, Map<String, ?> params) {
    return runScript(text, JsonNode.class, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs AQL statements as one serializable transaction, in one request.
   *
   * @param text statements separated by semicolons: queries, assertions, and LETs that later
   *     statements can use
   * @param params the bind parameters, which all statements share
   * @param options the options of the script; it is always atomic and strongly consistent
   * @return the rows of the last statement
   */
  default CompletableFuture<QueryResult<JsonNode>> runScript(
      String text, Map<String, ?> params, QueryOptions options) {
    return runScript(text, JsonNode.class, params, options);
  }

  /**
   * Runs AQL statements as one serializable transaction, in one request.
   *
   * @param <T> the row type
   * @param text statements separated by semicolons: queries, assertions, and LETs that later
   *     statements can use
   * @param rowType the row type: a record, a bean, or a scalar such as {@code String}
   * @param params the bind parameters, which all statements share
   * @return the rows of the last statement
   */
  default <T> CompletableFuture<QueryResult<T>> runScript(
      String text, Class<T> rowType, Map<String, ?> params) {
    return runScript(text, rowType, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs AQL statements as one serializable transaction, in one request.
   *
   * @param <T> the row type
   * @param text statements separated by semicolons: queries, assertions, and LETs that later
   *     statements can use
   * @param rowType the row type: a record, a bean, or a scalar such as {@code String}
   * @param params the bind parameters, which all statements share
   * @param options the options of the script; it is always atomic and strongly consistent
   * @return the rows of the last statement
   */
  default <T> CompletableFuture<QueryResult<T>> runScript(
      String text, Class<T> rowType, Map<String, ?> params, QueryOptions options) {
    return runScript(text, new ClassReference<>(rowType), params, options);
  }

  /**
   * Runs AQL statements as one serializable transaction, in one request.
   *
   * @param <T> the row type
   * @param text statements separated by semicolons: queries, assertions, and LETs that later
   *     statements can use
   * @param rowType a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param params the bind parameters, which all statements share
   * @return the rows of the last statement
   */
  default <T> CompletableFuture<QueryResult<T>> runScript(
      String text, TypeReference<T> rowType, Map<String, ?> params) {
    return runScript(text, rowType, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs AQL statements as one serializable transaction, in one request.
   *
   * <p>If a statement or an {@code ASSERT} fails, nothing is written. The server repeats the script
   * after a conflict. If its response is lost, it is resent with the same idempotency key, so it
   * applies once.
   *
   * @param <T> the row type
   * @param text statements separated by semicolons: queries, assertions, and LETs that later
   *     statements can use
   * @param rowType a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param params the bind parameters, which all statements share
   * @param options the options of the script; it is always atomic and strongly consistent
   * @return the rows of the last statement
   */
  default <T> CompletableFuture<QueryResult<T>> runScript(
      String text, TypeReference<T> rowType, Map<String, ?> params, QueryOptions options) {
    return run(() -> QueryFlows.script(core(), text, rowType, params, options));
  }

  /**
   * Runs a query and streams its rows, for results of any size.
   *
   * @param text the query in AQL
   * @return an iterator that the caller must close
   */
  default AsyncRowIterator<JsonNode> stream(String text) {
    return stream(text, JsonNode.class, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and streams its rows, for results of any size.
   *
   * @param text the query in AQL
   * @param params the bind parameters, as for {@link #query}
   * @return an iterator that the caller must close
   */
  default AsyncRowIterator<JsonNode> stream(String text, Map<String, ?> params) {
    return stream(text, JsonNode.class, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and streams its rows, for results of any size.
   *
   * @param text the query in AQL
   * @param params the bind parameters, as for {@link #query}
   * @param options the options of this query; the timeout applies to each page
   * @return an iterator that the caller must close
   */
  default AsyncRowIterator<JsonNode> stream(
      String text, Map<String, ?> params, QueryOptions options) {
    return stream(text, JsonNode.class, params, options);
  }

  /**
   * Runs a query and streams its rows as objects, for results of any size.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType the row type: a record, a bean, or a scalar such as {@code String}
   * @return an iterator that the caller must close
   */
  default <T> AsyncRowIterator<T> stream(String text, Class<T> rowType) {
    return stream(text, rowType, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and streams its rows as objects, for results of any size.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @return an iterator that the caller must close
   */
  default <T> AsyncRowIterator<T> stream(String text, TypeReference<T> rowType) {
    return stream(text, rowType, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and streams its rows as objects, for results of any size.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType the row type: a record, a bean, or a scalar such as {@code String}
   * @param params the bind parameters, as for {@link #query}
   * @return an iterator that the caller must close
   */
  default <T> AsyncRowIterator<T> stream(String text, Class<T> rowType, Map<String, ?> params) {
    return stream(text, rowType, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and streams its rows as objects, for results of any size.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param params the bind parameters, as for {@link #query}
   * @return an iterator that the caller must close
   */
  default <T> AsyncRowIterator<T> stream(
      String text, TypeReference<T> rowType, Map<String, ?> params) {
    return stream(text, rowType, params, QueryOptions.DEFAULT);
  }

  /**
   * Runs a query and streams its rows as objects, for results of any size.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType the row type: a record, a bean, or a scalar such as {@code String}
   * @param params the bind parameters, as for {@link #query}
   * @param options the options of this query; the timeout applies to each page
   * @return an iterator that the caller must close
   */
  default <T> AsyncRowIterator<T> stream(
      String text, Class<T> rowType, Map<String, ?> params, QueryOptions options) {
    return stream(text, new ClassReference<>(rowType), params, options);
  }

  /**
   * Runs a query and streams its rows as objects, for results of any size.
   *
   * @param <T> the row type
   * @param text the query in AQL
   * @param rowType a generic type, such as {@code new TypeReference<Box<Line>>() {}}
   * @param params the bind parameters, as for {@link #query}
   * @param options the options of this query; the timeout applies to each page
   * @return an iterator that the caller must close
   */
  default <T> AsyncRowIterator<T> stream(
      String text, TypeReference<T> rowType, Map<String, ?> params, QueryOptions options) {
    return new AsyncRowIterator<>(new Rows<>(core(), text, rowType, params, options), this::run);
  }

  /**
   * Returns the execution plan of a query.
   *
   * @param text the query in AQL
   * @return the plan, with a human-readable rendering
   */
  default CompletableFuture<QueryPlan> explain(String text) {
    return explain(text, Map.of(), QueryOptions.DEFAULT);
  }

  /**
   * Returns the execution plan of a query.
   *
   * @param text the query in AQL
   * @param params the bind parameters, as for {@link #query}
   * @return the plan, with a human-readable rendering
   */
  default CompletableFuture<QueryPlan> explain(String text, Map<String, ?> params) {
    return explain(text, params, QueryOptions.DEFAULT);
  }

  /**
   * Returns the execution plan of a query. With {@code profile}, also runs it and measures each
   * step.
   *
   * @param text the query in AQL
   * @param params the bind parameters, as for {@link #query}
   * @param options the options of this query
   * @return the plan, with a human-readable rendering
   */
  default CompletableFuture<QueryPlan> explain(
      String text, Map<String, ?> params, QueryOptions options) {
    return run(() -> QueryFlows.explain(core(), text, params, options));
  }

  /**
   * Runs a read-only SQL statement and fetches all of its rows. Each collection is a table.
   *
   * @param <T> the row type
   * @param text one SELECT, in DuckDB's dialect
   * @param rowType the row type
   * @param params the values of {@code $1}, {@code $2} and so on
   * @param options the options
   * @return the rows
   */
  default <T> CompletableFuture<QueryResult<T>> sql(
      String text, TypeReference<T> rowType, List<?> params, QueryOptions options) {
    return run(() -> SqlFlows.all(core(), text, rowType, params, options));
  }

  /**
   * Runs a read-only SQL statement and streams its rows, for results of any size.
   *
   * @param <T> the row type
   * @param text one SELECT, in DuckDB's dialect
   * @param rowType the row type
   * @param params the values of {@code $1}, {@code $2} and so on
   * @param options the options
   * @return an iterator that the caller must close
   */
  default <T> AsyncRowIterator<T> sqlStream(
      String text, TypeReference<T> rowType, List<?> params, QueryOptions options) {
    return new AsyncRowIterator<>(SqlFlows.rows(core(), text, rowType, params, options), this::run);
  }

  private Core core() {
    return ((AsyncThemisClient) this).runner.core;
  }

  private <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {
    return ((AsyncThemisClient) this).runner.run(flow);
  }
}
