// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.Ask;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.PointsAppended;
import dev.themisdb.client.generated.PointsFound;
import dev.themisdb.client.generated.SeriesFound;
import java.util.List;

/** What a handle can do with time series by one operation. */
abstract class HandleSeriesCalls extends HandleFileCalls {

  HandleSeriesCalls() {}

  /**
   * Keeps what points come to by windows of time, in another collection.
   *
   * @param into another one, in the same namespace
   * @param every how long windows are: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates what is kept of each field in each window: {@code avg}, {@code min}, {@code
   *     max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @return how many points
   */
  public long downsamplePoints(String into, String every, List<String> aggregates) {
    return downsamplePoints(into, every, aggregates, CallOptions.DEFAULT);
  }

  /**
   * Keeps what points come to by windows of time, in another collection.
   *
   * @param into another one, in the same namespace
   * @param every how long windows are: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates what is kept of each field in each window: {@code avg}, {@code min}, {@code
   *     max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param options the options of this call
   * @return how many points
   */
  public long downsamplePoints(
      String into, String every, List<String> aggregates, CallOptions options) {
    return downsamplePoints(into, every, aggregates, DownsamplePointsOptions.DEFAULT, options);
  }

  /**
   * Keeps what points come to by windows of time, in another collection.
   *
   * @param into another one, in the same namespace
   * @param every how long windows are: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates what is kept of each field in each window: {@code avg}, {@code min}, {@code
   *     max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param more what may be given beside that
   * @return how many points
   */
  public long downsamplePoints(
      String into, String every, List<String> aggregates, DownsamplePointsOptions more) {
    return downsamplePoints(into, every, aggregates, more, CallOptions.DEFAULT);
  }

  /**
   * Keeps what points come to by windows of time, in another collection.
   *
   * <p>Appends one point for each series and window to {@code into}, which is made where it may be.
   * Only whole windows are taken, so repeating it changes nothing but the windows that have got
   * more points since. If it fails, some of the points may be written. A window that begins before
   * the retention of {@code collection} does not replace what {@code into} has of it.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, or what any call fails with.
   *
   * @param into another one, in the same namespace
   * @param every how long windows are: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates what is kept of each field in each window: {@code avg}, {@code min}, {@code
   *     max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param more what may be given beside that
   * @param options the options of this call
   * @return how many points
   */
  public long downsamplePoints(
      String into,
      String every,
      List<String> aggregates,
      DownsamplePointsOptions more,
      CallOptions options) {
    Ask ask = new Ask(Operation.DOWNSAMPLE_POINTS, options.within(namespace()));
    ask.member("collection", name(), Ask.NAME);
    ask.member("into", into, Ask.NAME);
    ask.member("every", every, null);
    ask.member("aggregates", aggregates, null);
    ask.member("from", more.from(), null);
    ask.member("to", more.to(), null);
    ask.member("by", more.by(), null);
    ask.member("zone", more.zone(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), PointsAppended.class, PointsAppended::points));
  }

  /**
   * Reads points of time series, or what they come to by windows of time.
   *
   * @return the series that have points, each once
   */
  public List<SeriesFound> queryPoints() {
    return queryPoints(CallOptions.DEFAULT);
  }

  /**
   * Reads points of time series, or what they come to by windows of time.
   *
   * @param options the options of this call
   * @return the series that have points, each once
   */
  public List<SeriesFound> queryPoints(CallOptions options) {
    return queryPoints(QueryPointsOptions.DEFAULT, options);
  }

  /**
   * Reads points of time series, or what they come to by windows of time.
   *
   * @param more what may be given beside that
   * @return the series that have points, each once
   */
  public List<SeriesFound> queryPoints(QueryPointsOptions more) {
    return queryPoints(more, CallOptions.DEFAULT);
  }

  /**
   * Reads points of time series, or what they come to by windows of time.
   *
   * <p>Answers the points of all series that have {@code tags}, as they are, or with {@code
   * aggregates} one point for each window of {@code every}. What was written before is found.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, or what any call fails with.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the series that have points, each once
   */
  public List<SeriesFound> queryPoints(QueryPointsOptions more, CallOptions options) {
    Ask ask = new Ask(Operation.QUERY_POINTS, options.within(namespace()));
    ask.member("collection", name(), Ask.NAME);
    ask.member("tags", more.tags(), null);
    ask.member("from", more.from(), null);
    ask.member("to", more.to(), null);
    ask.member("fields", more.fields(), null);
    ask.member("every", more.every(), null);
    ask.member("aggregates", more.aggregates(), null);
    ask.member("fill", more.fill(), null);
    ask.member("by", more.by(), null);
    ask.member("zone", more.zone(), null);
    ask.member("unit", more.unit(), null);
    ask.namespace();
    return run(() -> ask.answer(core(), PointsFound.class, PointsFound::series));
  }
}
