package dev.themisdb.client.core;

import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.transport.Endpoint;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The description of one logical call. It must not be modified after it is sent. */
final class Call {

  private static final byte[] EMPTY_BODY = {};

  /** Its entry in the operation table. */
  final Operation operation;

  /** Path and query. */
  final String target;

  /** The timeout across all attempts. */
  final long timeoutNanos;

  /** The start time, if this continues an earlier call; null starts the clock when it is sent. */
  @Nullable Long startedAt;

  /** Headers in addition to the client's defaults. */
  final Map<String, String> headers = new LinkedHashMap<>();

  byte[] body = EMPTY_BODY;

  /** The routing hash, or null for any node. */
  @Nullable Long keyHash;

  /** The target namespace, if any. A colocated namespace determines the routing hash. */
  String namespace = "";

  /** Pins the call to a node; null lets the router choose. */
  @Nullable Endpoint endpoint;

  /** Non-2xx statuses to return instead of throwing. */
  Set<Integer> expected = Set.of();

  /** The body to use if a replica read is upgraded to strong; null if the level is in the URL. */
  byte @Nullable [] strongBody;

  /** The query text for error excerpts, if any. */
  @Nullable String query;

  /** Whether the call may write, in which case a lost response leaves the outcome unknown. */
  boolean writes;

  /** Whether it asks for the progress of a write, such as a further page of a query. */
  boolean continuesWrite;

  /** Whether it may be resent although it may have reached a server. */
  boolean repeatable = true;

  /** Forbids retries once the request may have arrived, even for retryable errors. */
  boolean once;

  /** Skips the token, and the topology load that requires it. */
  boolean anonymous;

  /** Whether one attempt may use the whole timeout, without marking the node as failed. */
  boolean isLongRunning;

  /** Whether the timeout only ends retries, and not the wait for a node that is alive. */
  boolean outlastsTimeout;

  /** Whether this page belongs to a read that can start over, and so may leave a silent node. */
  boolean canRerun;

  /** The read consistency, whose parameters end the target. */
  Freshness freshness = Freshness.UNSPECIFIED;

  /** Whether the first attempt may go to a follower. */
  boolean anyReplica;

  /** Whether the call addresses one entity, so that the response identifies its shard's leader. */
  boolean isSingleEntity;

  /** The preferred endpoint, if available; null lets the router choose. */
  @Nullable Endpoint first;

  /** Overrides the retry policy's limit. */
  @Nullable Integer retriesMax;

  /** The calling thread's {@link HookList#callerContext}, in which start hooks run. */
  Executor context = Runnable::run;

  Call(Operation operation, String target, long timeoutNanos) {
    this.operation = operation;
    this.target = target;
    this.timeoutNanos = timeoutNanos;
    this.writes = !operation.idempotent();
  }

  /** Whether a node with all data answers it by itself: a read of an entity, or a query. */
  boolean maySpread() {
    return !writes && (isSingleEntity || isLongRunning);
  }

  /** Sets the read consistency, which the target must already include. */
  void reads(Freshness wanted) {
    freshness = wanted;
    anyReplica = wanted.anyReplica();
  }
}
