// Generated from HandleSeriesCalls by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import dev.themisdb.client.core.RequestBuilder;
import dev.themisdb.client.generated.DownsamplingRule;
import dev.themisdb.client.generated.ErrorCode;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.PointsAppended;
import dev.themisdb.client.generated.PointsFound;
import dev.themisdb.client.generated.SeriesFound;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The handle's methods for time series. */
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
   * @param options the call options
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
   * @param arguments the optional arguments
   * @return how many points
   */
  public CompletableFuture<Long> downsamplePoints(
      String into, String every, List<String> aggregates, DownsamplePointsOptions arguments) {
    return downsamplePoints(into, every, aggregates, arguments, CallOptions.DEFAULT);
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
   * {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an
   * error common to all calls.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @param options the call options
   * @return how many points
   */
  public CompletableFuture<Long> downsamplePoints(
      String into,
      String every,
      List<String> aggregates,
      DownsamplePointsOptions arguments,
      CallOptions options) {
    var request = new RequestBuilder(Operation.DOWNSAMPLE_POINTS, options.within(namespace()));
    request.member("collection", name(), RequestBuilder.NAME);
    request.member("into", into, RequestBuilder.NAME);
    request.member("every", every, null);
    request.member("aggregates", aggregates, null);
    request.member("from", arguments.from(), null);
    request.member("to", arguments.to(), null);
    request.member("by", arguments.by(), null);
    request.member("zone", arguments.zone(), null);
    request.namespace();
    return run(() -> request.send(core(), PointsAppended.class, PointsAppended::points));
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @return a downsampling rule and its state
   */
  public CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String into, String every, List<String> aggregates) {
    return createDownsamplingRule(into, every, aggregates, CallOptions.DEFAULT);
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param options the call options
   * @return a downsampling rule and its state
   */
  public CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String into, String every, List<String> aggregates, CallOptions options) {
    return createDownsamplingRule(
        into, every, aggregates, CreateDownsamplingRuleOptions.DEFAULT, options);
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @return a downsampling rule and its state
   */
  public CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String into, String every, List<String> aggregates, CreateDownsamplingRuleOptions arguments) {
    return createDownsamplingRule(into, every, aggregates, arguments, CallOptions.DEFAULT);
  }

  /**
   * Keeps a collection up to date with aggregates of another.
   *
   * <p>A job downsamples the existing points at once. Every {@code interval_s} it then recomputes
   * the windows that have gained points, however late. A window that starts before the retention of
   * {@code collection} does not overwrite a value in {@code into}.
   *
   * <p>{@code into} is created if it is missing, and can have one rule. Repeating the request
   * changes only {@code interval_s}.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#DOWNSAMPLING_RULE_EXISTS}, {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, {@link
   * ErrorCode#SCHEMA_CHANGE_CONFLICT}, or an error common to all calls.
   *
   * @param into the target collection, a different one in the same namespace
   * @param every the window length: {@code 5m}, {@code 1h}, {@code 1d}
   * @param aggregates the aggregates to store per field and window: {@code avg}, {@code min},
   *     {@code max}, {@code sum}, {@code count}, {@code first}, {@code last}, {@code stddev}, or a
   *     percentile like {@code p99}. {@code usage} becomes {@code usage_avg}
   * @param arguments the optional arguments
   * @param options the call options
   * @return a downsampling rule and its state
   */
  public CompletableFuture<DownsamplingRule> createDownsamplingRule(
      String into,
      String every,
      List<String> aggregates,
      CreateDownsamplingRuleOptions arguments,
      CallOptions options) {
    var request =
        new RequestBuilder(Operation.CREATE_DOWNSAMPLING_RULE, options.within(namespace()));
    request.member("collection", name(), RequestBuilder.NAME);
    request.member("into", into, RequestBuilder.NAME);
    request.member("every", every, null);
    request.member("aggregates", aggregates, null);
    request.member("by", arguments.by(), null);
    request.member("zone", arguments.zone(), null);
    request.member("interval_s", RequestBuilder.seconds(arguments.interval()), null);
    return run(() -> request.send(core(), DownsamplingRule.class));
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
   * @param options the call options
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints(CallOptions options) {
    return queryPoints(QueryPointsOptions.DEFAULT, options);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * @param arguments the optional arguments
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints(QueryPointsOptions arguments) {
    return queryPoints(arguments, CallOptions.DEFAULT);
  }

  /**
   * Reads raw or aggregated time-series points.
   *
   * <p>Returns the points of all series that match {@code tags}, raw or with {@code aggregates} per
   * window of {@code every}. The query sees every earlier write.
   *
   * <p>Fails with {@link ErrorCode#NAMESPACE_NOT_FOUND}, {@link ErrorCode#COLLECTION_NOT_FOUND},
   * {@link ErrorCode#COLLECTION_MODEL_MISMATCH}, or an error common to all calls.
   *
   * @param arguments the optional arguments
   * @param options the call options
   * @return the series that have points, each once
   */
  public CompletableFuture<List<SeriesFound>> queryPoints(
      QueryPointsOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.QUERY_POINTS, options.within(namespace()));
    request.member("collection", name(), RequestBuilder.NAME);
    request.member("tags", arguments.tags(), null);
    request.member("from", arguments.from(), null);
    request.member("to", arguments.to(), null);
    request.member("fields", arguments.fields(), null);
    request.member("every", arguments.every(), null);
    request.member("aggregates", arguments.aggregates(), null);
    request.member("fill", arguments.fill(), null);
    request.member("by", arguments.by(), null);
    request.member("zone", arguments.zone(), null);
    request.member("unit", arguments.unit(), null);
    request.namespace();
    return run(() -> request.send(core(), PointsFound.class, PointsFound::series));
  }
}
