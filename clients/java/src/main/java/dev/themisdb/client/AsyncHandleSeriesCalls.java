// Generated from HandleSeriesCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.PointsAppended;
import dev.themisdb.client.generated.PointsFound;
import dev.themisdb.client.generated.SeriesFound;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a handle can do with time series by one operation. */
abstract class AsyncHandleSeriesCalls extends AsyncHandleFileCalls {

  AsyncHandleSeriesCalls() {}

  /**
   * Downsamples points into another collection.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @return how many points
   */
  public CompletableFuture<Long> downsamplePoints(
      String into, String every, List<String> aggregates) {
    return downsamplePoints(into, every, aggregates, CallOptions.DEFAULT);
  }

  /**
   * Downsamples points into another collection.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param options the options of this call
   * @return how many points
   */
  public CompletableFuture<Long> downsamplePoints(
      String into, String every, List<String> aggregates, CallOptions options) {
    return downsamplePoints(into, every, aggregates, DownsamplePointsOptions.DEFAULT, options);
  }

  /**
   * Downsamples points into another collection.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param more what may be given beside that
   * @return how many points
   */
  public CompletableFuture<Long> downsamplePoints(
      String into, String every, List<String> aggregates, DownsamplePointsOptions more) {
    return downsamplePoints(into, every, aggregates, more, CallOptions.DEFAULT);
  }

  /**
   * Downsamples points into another collection.
   *
   * <p>Appends one point per series and window to {@code into}, which is created if automatic
   * creation is enabled. Only whole windows are computed, so repeating the request changes only
   * windows that have gained points. After a failure, some points may have been written. A window
   * that starts before the retention of {@code collection} does not overwrite a value in {@code
   * into}.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, or what any call fails with.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param more what may be given beside that
   * @param options the options of this call
   * @return how many points
   */
  public CompletableFuture<Long> downsamplePoints(
      String into,
      String every,
      List<String> aggregates,
      DownsamplePointsOptions more,
      CallOptions options) {
    var ask = new RequestBuilder(Operation.DOWNSAMPLE_POINTS, options.within(namespace()));
    ask.member("collection", name(), RequestBuilder.NAME);
    ask.member("into", into, RequestBuilder.NAME);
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
   * Reads raw or aggregated time-series points.
   *
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints() {
    return queryPoints(CallOptions.DEFAULT);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * @param options the options of this call
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints(CallOptions options) {
    return queryPoints(QueryPointsOptions.DEFAULT, options);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * @param more what may be given beside that
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints(QueryPointsOptions more) {
    return queryPoints(more, CallOptions.DEFAULT);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * <p>Returns the points of all series that match {@code tags}, raw or with {@code aggregates} per
   * window of {@code every}. The query sees every earlier write.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, or what any call fails with.
   *
   * @param more what may be given beside that
   * @param options the options of this call
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints(
      QueryPointsOptions more, CallOptions options) {
    var ask = new RequestBuilder(Operation.QUERY_POINTS, options.within(namespace()));
    ask.member("collection", name(), RequestBuilder.NAME);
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
