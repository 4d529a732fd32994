package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.UndoWriteOptions;
import dev.themisdb.client.errors.AlreadyExistsException;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.CallInterruptedException;
import dev.themisdb.client.errors.TimeoutException;
import dev.themisdb.client.errors.UndoFailedException;
import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.Index;
import dev.themisdb.client.generated.ItemError;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.generated.PlacementStatus;
import dev.themisdb.client.generated.Undo;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Flows for create-if-missing, and for waiting for an index build, a conversion or an undo. */
public final class Provisioning {

  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(20).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(500).toNanos();

  private Provisioning() {}

  /**
   * Creates a collection.
   *
   * @param core the client's state
   * @param creation the request
   * @param name the collection name
   * @param existOk whether to return an existing collection with the same name and model
   * @return the collection
   */
  public static Step<Collection> orExisting(
      Core core, RequestBuilder creation, String name, @Nullable Boolean existOk) {
    long startedAt = core.clock.getAsLong();
    return Step.recovering(
        () -> creation.send(core, Collection.class),
        error -> {
          if (existOk == null || !existOk || !(error instanceof AlreadyExistsException)) {
            throw error;
          }
          RequestBuilder request = creation.followedBy(Operation.GET_COLLECTION);
          request.path("collection", name, RequestBuilder.NAME);
          return request.send(core, Collection.class, startedAt);
        });
  }

  /**
   * Creates an index.
   *
   * @param core the client's state
   * @param creation the request
   * @param collection the collection name
   * @param wait whether it is polled until it is built or has failed; by default if it is unique
   * @return the index
   */
  public static Step<Index> untilReady(
      Core core, RequestBuilder creation, String collection, @Nullable Boolean wait) {
    long startedAt = core.clock.getAsLong();
    Step<Index> created = creation.send(core, Index.class);
    return created.then(
        index ->
            Boolean.TRUE.equals(wait == null ? index.unique() : wait)
                ? poll(core, creation, collection, index, startedAt, PAUSE_NANOS_MIN)
                : Step.done(index));
  }

  private static Step<Index> poll(
      Core core,
      RequestBuilder creation,
      String collection,
      Index index,
      long startedAt,
      long pause) {
    if (index.state().equals("ready")) {
      return Step.done(index);
    }
    ItemError error = index.error();
    if (error != null) {
      ObjectNode problem = (ObjectNode) Json.tree(error);
      throw ApiException.of(new ApiException.Facts(error.status(), problem, false, 1, "-", false));
    }
    RequestBuilder request = creation.followedBy(Operation.GET_INDEX);
    request.path("collection", collection, RequestBuilder.NAME);
    request.path("index", index.name(), RequestBuilder.NAME);
    String built =
        "the index " + index.name() + " is " + Math.round(index.progress() * 100) + "% built";
    return afterPause(
            core, request, Index.class, startedAt, pause, built + " and still building", false)
        .then(now -> poll(core, creation, collection, now, startedAt, longer(pause)));
  }

  /**
   * Starts the conversion of a namespace.
   *
   * @param core the client's state
   * @param start the request
   * @param wait whether it is polled until it has ended
   * @return its state
   */
  public static Step<PlacementStatus> untilConverted(
      Core core, RequestBuilder start, @Nullable Boolean wait) {
    long startedAt = core.clock.getAsLong();
    Step<PlacementStatus> started = start.send(core, PlacementStatus.class);
    return Boolean.TRUE.equals(wait)
        ? started.then(status -> pollConversion(core, start, status, startedAt, PAUSE_NANOS_MIN))
        : started;
  }

  private static Step<PlacementStatus> pollConversion(
      Core core, RequestBuilder start, PlacementStatus status, long startedAt, long pause) {
    String state = status.state();
    if (state.equals("idle") || state.equals("done")) {
      return Step.done(status);
    }
    String subject = "the conversion of " + status.namespace();
    String reason = status.error() == null ? "" : " (" + status.error() + ")";
    if (state.equals("failed") || state.equals("canceled")) {
      String detail = subject + " ended as " + state + reason + "; it stays " + status.placement();
      ObjectNode problem = Json.object().put("code", "conversion_conflict").put("detail", detail);
      throw ApiException.of(new ApiException.Facts(409, problem, false, 1, "-", false));
    }
    RequestBuilder request = start.followedBy(Operation.GET_PLACEMENT);
    request.path("namespace", status.namespace(), RequestBuilder.NAME);
    String copied = status.copiedEntities() + " of " + status.totalEntities();
    String progress = subject + " has copied " + copied + " entities and is still running" + reason;
    return afterPause(core, request, PlacementStatus.class, startedAt, pause, progress, false)
        .then(now -> pollConversion(core, start, now, startedAt, longer(pause)));
  }

  /** Starts an undo, and waits for its job. */
  public static Step<Undo> undo(
      Core core, String writeId, UndoWriteOptions arguments, CallOptions options) {
    long startedAt = core.clock.getAsLong();
    RequestBuilder start = CollectionRequests.undoWrite(writeId, arguments, options);
    Core reporting = core.reportingTo(options.onWrite());
    return start
        .send(core, Undo.class)
        .then(undo -> pollUndo(reporting, start, undo, startedAt, PAUSE_NANOS_MIN));
  }

  private static Step<Undo> pollUndo(
      Core core, RequestBuilder start, Undo undo, long startedAt, long pause) {
    String state = undo.state();
    String job = undo.jobId();
    boolean hasFailed = state.equals("failed") || state.equals("canceled");
    if (job == null || hasFailed || state.equals("done")) {
      // One that has failed may have committed some of its batches.
      core.report(undo.writeId(), true);
      if (hasFailed) {
        throw new UndoFailedException(undo);
      }
      return Step.done(undo);
    }
    RequestBuilder request = start.followedBy(Operation.GET_UNDO);
    request.path("job_id", job, RequestBuilder.NAME);
    return afterPause(
            core,
            request,
            Undo.class,
            startedAt,
            pause,
            "the job " + job + " is " + state + ", and goes on",
            true)
        .then(now -> pollUndo(core, start, now, startedAt, longer(pause)));
  }

  private static <T> Step<T> afterPause(
      Core core,
      RequestBuilder request,
      Class<T> type,
      long startedAt,
      long pause,
      String progress,
      boolean writes) {
    request.continuesWrite = writes;
    // Leave time for the request after the pause.
    if (core.clock.getAsLong() - startedAt + 2 * pause >= request.timeoutNanos(core)) {
      throw new TimeoutException(
          progress + "; increase the timeout to keep waiting", 1, "-", writes, null);
    }
    return Step.await(
        new Effect.Sleep(pause),
        (slept, failure) -> {
          if (failure instanceof InterruptedException) {
            throw new CallInterruptedException(
                "waiting was interrupted; " + progress, 1, "-", writes, failure);
          }
          Step.orThrow(slept, failure);
          return request.send(core, type, startedAt);
        });
  }

  private static long longer(long pause) {
    return Math.min(2 * pause, PAUSE_NANOS_MAX);
  }
}
