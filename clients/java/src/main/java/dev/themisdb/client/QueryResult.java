package dev.themisdb.client;

import dev.themisdb.client.generated.QueryExtra;
import dev.themisdb.client.generated.QueryPlan;
import dev.themisdb.client.generated.QueryStats;
import dev.themisdb.client.generated.QueryWarning;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a query as an unmodifiable list, with warnings and statistics.
 *
 * @param <T> the row type
 */
public final class QueryResult<T> extends AbstractList<T> implements RandomAccess {

  private final List<T> rows;
  private final String queryId;
  private final QueryExtra extra;

  /**
   * Creates an instance.
   *
   * @param rows the rows
   * @param queryId the id of the query
   * @param extra the warnings, statistics and plan
   */
  public QueryResult(List<T> rows, String queryId, QueryExtra extra) {
    // Rows may be null, which List.copyOf rejects.
    this.rows = new ArrayList<>(rows);
    this.queryId = queryId;
    this.extra = extra;
  }

  @Override
  public T get(int index) {
    return rows.get(index);
  }

  @Override
  public int size() {
    return rows.size();
  }

  /**
   * Returns the query ID that appears in the server logs.
   *
   * @return the id
   */
  public String queryId() {
    return queryId;
  }

  /**
   * Returns the warnings. An expression that causes a warning evaluates to null.
   *
   * @return the warnings, in order of occurrence
   */
  public List<QueryWarning> warnings() {
    return extra.warnings();
  }

  /**
   * Returns the execution statistics: documents read and written, time, memory, and {@code
   * fullCount} if requested.
   *
   * @return the statistics
   */
  public QueryStats stats() {
    return extra.stats();
  }

  /**
   * Returns the id of the query's write in the history.
   *
   * @return it, or null if nothing was written
   */
  public @Nullable String writeId() {
    return stats().writeId();
  }

  /**
   * Returns whether its write can be undone.
   *
   * @return false if nothing was written, or the history does not have what an undo needs
   */
  public boolean undoable() {
    return writeId() != null && !Boolean.FALSE.equals(stats().undoable());
  }

  /**
   * Returns the plan with per-step measurements.
   *
   * @return empty unless {@code profile} is set
   */
  public Optional<QueryPlan> plan() {
    return Optional.ofNullable(extra.plan());
  }
}
