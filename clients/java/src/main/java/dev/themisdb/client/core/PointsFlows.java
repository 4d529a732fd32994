package dev.themisdb.client.core;

import dev.themisdb.client.CallOptions;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.PointsAppended;
import dev.themisdb.client.generated.PointsFound;
import dev.themisdb.client.generated.SeriesFound;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes time series points into a few requests, and decodes those that were read. */
public final class PointsFlows {

  private static final String TIME = "time";

  /** About 4 MiB. */
  private static final int VALUES_MAX = 250_000;

  private static final int POINTS_MAX = 50_000;

  /** Points of one series, in columns. */
  private record Series(Map<String, ?> tags, List<Object> time, Map<String, List<Object>> values) {}

  private PointsFlows() {}

  /**
   * Appends points to one series.
   *
   * @param core the client's state
   * @param collection the collection
   * @param tags the tags that identify the series
   * @param points rows
   * @param options the call options
   * @return the number of points appended
   */
  public static Step<Long> append(
      Core core,
      String collection,
      Map<String, String> tags,
      List<? extends Map<String, ?>> points,
      CallOptions options) {
    return send(core, collection, chunks(List.of(columns(points, tags, Set.of()))), 0, options);
  }

  /**
   * Appends points to the series identified by their tag fields.
   *
   * @param core the client's state
   * @param collection the collection
   * @param tags the names of their tags
   * @param points rows
   * @param options the call options
   * @return the number of points appended
   */
  public static Step<Long> append(
      Core core,
      String collection,
      List<String> tags,
      List<? extends Map<String, ?>> points,
      CallOptions options) {
    Map<Map<String, Object>, List<Map<String, ?>>> groups = new LinkedHashMap<>();
    for (Map<String, ?> point : points) {
      Map<String, Object> seriesTags = new LinkedHashMap<>();
      for (String name : tags) {
        Object value = point.get(name);
        if (value != null) {
          seriesTags.put(name, value);
        }
      }
      groups.computeIfAbsent(seriesTags, key -> new ArrayList<>()).add(point);
    }
    Set<String> names = new HashSet<>(tags);
    List<Series> series = new ArrayList<>();
    groups.forEach((seriesTags, group) -> series.add(columns(group, seriesTags, names)));
    return send(core, collection, chunks(series), 0, options);
  }

  /**
   * Appends points to one series.
   *
   * @param core the client's state
   * @param collection the collection
   * @param tags the tags that identify the series
   * @param columns arrays or lists of equal length, by name
   * @param options the call options
   * @return the number of points appended
   */
  public static Step<Long> append(
      Core core,
      String collection,
      Map<String, String> tags,
      Map<String, ?> columns,
      CallOptions options) {
    Map<String, List<Object>> values = new LinkedHashMap<>();
    columns.forEach((name, column) -> values.put(name, members(name, column)));
    List<Object> times = values.remove(TIME);
    if (times == null || values.values().stream().anyMatch(one -> one.size() != times.size())) {
      throw new ConfigurationException("columns must include 'time' and have equal lengths");
    }
    times.replaceAll(Json::formatTemporal);
    return send(core, collection, chunks(List.of(new Series(tags, times, values))), 0, options);
  }

  /**
   * Adds the fractions of times to them.
   *
   * @param found a response
   * @return its series, whose times are each a {@code Long} or, with a fraction, a {@code
   *     BigDecimal}
   */
  public static List<SeriesFound> decode(PointsFound found) {
    return found.series().stream().map(PointsFlows::withFractions).toList();
  }

  private static SeriesFound withFractions(SeriesFound series) {
    List<Double> fractions = series.timeFraction();
    List<Number> times = new ArrayList<>(series.time().size());
    for (Number time : series.time()) {
      double fraction = fractions == null ? 0 : fractions.get(times.size());
      if (fraction == 0) {
        times.add(time.longValue());
      } else {
        BigDecimal whole = BigDecimal.valueOf(time.longValue());
        times.add(whole.add(BigDecimal.valueOf(fraction)).stripTrailingZeros());
      }
    }
    return new SeriesFound(
        series.tags(), times, series.values(), null, series.timeNs(), series.infiniteFields());
  }

  private static List<Object> members(String name, @Nullable Object column) {
    if (column instanceof List<?> list) {
      return new ArrayList<>(list);
    }
    if (column == null || !column.getClass().isArray()) {
      throw new ConfigurationException("the column " + name + " must be an array or a list");
    }
    List<Object> found = new ArrayList<>(Array.getLength(column));
    for (int i = 0; i < Array.getLength(column); i++) {
      found.add(Array.get(column, i));
    }
    return found;
  }

  /** Encodes a series. Infinities become strings, and NaN becomes null. */
  private static Map<String, Object> encoded(Series series) {
    Set<String> infinite = new LinkedHashSet<>();
    Map<String, List<@Nullable Object>> values = new LinkedHashMap<>();
    series.values.forEach(
        (name, column) -> {
          List<@Nullable Object> sent = new ArrayList<>(column.size());
          for (Object value : column) {
            double number =
                value instanceof Double || value instanceof Float
                    ? ((Number) value).doubleValue()
                    : 0;
            if (Double.isInfinite(number)) {
              infinite.add(name);
              sent.add(Double.toString(number));
            } else {
              sent.add(Double.isNaN(number) ? null : value);
            }
          }
          values.put(name, sent);
        });
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("tags", series.tags);
    body.put(TIME, series.time);
    body.put("values", values);
    if (!infinite.isEmpty()) {
      body.put("infinite_fields", infinite);
    }
    return body;
  }

  private static Step<Long> send(
      Core core, String collection, List<List<Series>> chunks, int next, CallOptions options) {
    if (next == chunks.size()) {
      return Step.done(0L);
    }
    RequestBuilder request = new RequestBuilder(Operation.APPEND_POINTS, options);
    request.member("collection", collection, RequestBuilder.NAME);
    request.member("series", chunks.get(next).stream().map(PointsFlows::encoded).toList(), null);
    request.namespace();
    return request
        .send(core, PointsAppended.class, PointsAppended::points)
        .then(
            appended ->
                send(core, collection, chunks, next + 1, options).map(more -> appended + more));
  }

  private static Series columns(
      List<? extends Map<String, ?>> points, Map<String, ?> tags, Set<String> excluded) {
    Set<String> names = new LinkedHashSet<>();
    List<Object> times = new ArrayList<>(points.size());
    for (Map<String, ?> point : points) {
      Object time = point.get(TIME);
      if (time == null) {
        throw new ConfigurationException("every point must have a 'time' field");
      }
      times.add(Json.formatTemporal(time));
      names.addAll(point.keySet());
    }
    names.remove(TIME);
    names.removeAll(excluded);
    Map<String, List<Object>> values = new LinkedHashMap<>();
    for (String name : names) {
      List<@Nullable Object> column = new ArrayList<>(points.size());
      points.forEach(point -> column.add(point.get(name)));
      values.put(name, column);
    }
    return new Series(tags, times, values);
  }

  /** Splits series into chunks that each fit in a request. */
  private static List<List<Series>> chunks(List<Series> all) {
    List<List<Series>> chunks = new ArrayList<>();
    int points = POINTS_MAX;
    int size = VALUES_MAX;
    for (Series series : all) {
      int width = series.values.size() + 1;
      int step = Math.max(Math.min(VALUES_MAX / width, POINTS_MAX), 1);
      for (int start = 0; start < series.time.size(); start += step) {
        int from = start;
        int to = Math.min(start + step, series.time.size());
        int count = to - from;
        if (size + count * width > VALUES_MAX || points + count > POINTS_MAX) {
          chunks.add(new ArrayList<>());
          points = 0;
          size = 0;
        }
        Map<String, List<Object>> slice = new LinkedHashMap<>();
        series.values.forEach((name, column) -> slice.put(name, column.subList(from, to)));
        chunks
            .get(chunks.size() - 1)
            .add(new Series(series.tags, series.time.subList(from, to), slice));
        points += count;
        size += count * width;
      }
    }
    return chunks;
  }
}
