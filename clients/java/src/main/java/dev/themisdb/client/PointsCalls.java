package dev.themisdb.client;

import dev.themisdb.client.core.PointsFlows;
import dev.themisdb.client.generated.SeriesFound;
import java.util.List;
import java.util.Map;

/** What a client can do with points of time series, beyond what is one operation each. */
abstract class PointsCalls extends OperationCalls {

  PointsCalls() {}

  /**
   * Appends points to a time series.
   *
   * @param collection a collection of model timeseries
   * @param tags what tells the series from others
   * @param points the points, each with its {@code time} and its fields
   * @return how many points
   */
  public long appendPoints(
      String collection, Map<String, String> tags, List<? extends Map<String, ?>> points) {
    return appendPoints(collection, tags, points, CallOptions.DEFAULT);
  }

  /**
   * Appends points to a time series.
   *
   * <p>The series is made with its first points, and so is the collection. Points may come late,
   * and in any order. Of the same series and time the last value of each field counts, so appending
   * them again changes nothing. Many points go in several requests; when one fails, those before it
   * are written.
   *
   * @param collection a collection of model timeseries
   * @param tags what tells the series from others
   * @param points the points, each with its {@code time} and its fields. A time is an {@code
   *     Instant} or the like, a number of milliseconds since 1970, or a text as ISO 8601 has it; a
   *     field is a number, a text or a boolean
   * @param options the options of this call; its timeout is for all points
   * @return how many points
   */
  public long appendPoints(
      String collection,
      Map<String, String> tags,
      List<? extends Map<String, ?>> points,
      CallOptions options) {
    return run(() -> PointsFlows.append(core(), collection, tags, points, options));
  }

  /**
   * Appends points to the time series whose tags they have.
   *
   * @param collection a collection of model timeseries
   * @param tags the names of those members of each point that are its tags
   * @param points the points, each with its {@code time}, its tags and its fields
   * @return how many points
   */
  public long appendPoints(
      String collection, List<String> tags, List<? extends Map<String, ?>> points) {
    return appendPoints(collection, tags, points, CallOptions.DEFAULT);
  }

  /**
   * Appends points to the time series whose tags they have.
   *
   * @param collection a collection of model timeseries
   * @param tags the names of those members of each point that are its tags
   * @param points the points, each with its {@code time}, its tags and its fields
   * @param options the options of this call; its timeout is for all points
   * @return how many points
   */
  public long appendPoints(
      String collection,
      List<String> tags,
      List<? extends Map<String, ?>> points,
      CallOptions options) {
    return run(() -> PointsFlows.append(core(), collection, tags, points, options));
  }

  /**
   * Appends points to a time series in another namespace than the client's.
   *
   * @param namespace where the collection is
   * @param collection a collection of model timeseries
   * @param tags what tells the series from others
   * @param points the points, each with its {@code time} and its fields
   * @return how many points
   */
  public long appendPoints(
      String namespace,
      String collection,
      Map<String, String> tags,
      List<? extends Map<String, ?>> points) {
    return appendPoints(collection, tags, points, CallOptions.DEFAULT.within(namespace));
  }

  /**
   * Appends points to the time series whose tags they have, in another namespace than the client's.
   *
   * @param namespace where the collection is
   * @param collection a collection of model timeseries
   * @param tags the names of those members of each point that are its tags
   * @param points the points, each with its {@code time}, its tags and its fields
   * @return how many points
   */
  public long appendPoints(
      String namespace,
      String collection,
      List<String> tags,
      List<? extends Map<String, ?>> points) {
    return appendPoints(collection, tags, points, CallOptions.DEFAULT.within(namespace));
  }

  /**
   * Reads all points of a collection in another namespace than the client's.
   *
   * @param namespace where the collection is
   * @param collection a collection of model timeseries
   * @return the series that have points, each once
   */
  public List<SeriesFound> queryPoints(String namespace, String collection) {
    return queryPoints(collection, CallOptions.DEFAULT.within(namespace));
  }

  /**
   * Reads points, or what they come to by windows of time, in another namespace than the client's.
   *
   * @param namespace where the collection is
   * @param collection a collection of model timeseries
   * @param more which points, and which windows
   * @return the series that have points, each once
   */
  public List<SeriesFound> queryPoints(
      String namespace, String collection, QueryPointsOptions more) {
    return queryPoints(collection, more, CallOptions.DEFAULT.within(namespace));
  }

  /**
   * Appends points that are in columns to a time series.
   *
   * @param collection a collection of model timeseries
   * @param tags what tells the series from others
   * @param columns {@code time} and each field, as arrays (such as {@code long[]} and {@code
   *     double[]}) or lists of one length
   * @return how many points
   */
  public long appendPoints(String collection, Map<String, String> tags, Map<String, ?> columns) {
    return appendPoints(collection, tags, columns, CallOptions.DEFAULT);
  }

  /**
   * Appends points that are in columns to a time series.
   *
   * @param collection a collection of model timeseries
   * @param tags what tells the series from others
   * @param columns {@code time} and each field, as arrays (such as {@code long[]} and {@code
   *     double[]}) or lists of one length
   * @param options the options of this call
   * @return how many points
   */
  public long appendPoints(
      String collection, Map<String, String> tags, Map<String, ?> columns, CallOptions options) {
    return run(() -> PointsFlows.append(core(), collection, tags, columns, options));
  }
}
