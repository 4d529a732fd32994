package dev.themisdb.client.core;

import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.transport.Endpoint;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One logical call, ready to be sent. Built by its own methods, then not changed any more. */
final class Call {

  private static final byte[] NOTHING = {};

  /** Its entry in the operation table. */
  final Operation operation;

  /** Path and query. */
  final String target;

  /** For the whole call. */
  final long timeoutNanos;

  /** Since when that counts, if it goes on with what another call began; null: from now on. */
  @Nullable Long began;

  /** Beyond those that every request has. */
  final Map<String, String> headers = new LinkedHashMap<>();

  byte[] body = NOTHING;

  /** Of the key it is about, for routing; null for any node. */
  @Nullable Long keyHash;

  /** The namespace that it addresses, if any. If that is colocated, its hash is routed by. */
  String namespace = "";

  /** The only node to ask; null lets the router choose. */
  @Nullable Endpoint endpoint;

  /** Statuses beyond 2xx that the caller wants to see as answers. */
  Set<Integer> expected = Set.of();

  /** Instead of the body, where a lagging read becomes a strong one; null if the target says it. */
  byte @Nullable [] strongBody;

  /** The text of the query it is about, for errors that say where in it they are; null for none. */
  @Nullable String query;

  /** Whether it may change something, so that no answer leaves open whether it did. */
  boolean writes;

  /** Whether it may be sent again although it may have reached a server. */
  boolean repeatable = true;

  /** Whether it is never sent again once it may have arrived, whatever an answer says of that. */
  boolean once;

  /** Whether it goes without the client's token, and without the topology, which needs that. */
  boolean anonymous;

  /** Whether its answer may take as long as there is time, so that one that takes long is well. */
  boolean isPatient;

  /** How fresh the answer must be; its parameters are the end of the target. */
  Freshness freshness = Freshness.UNSAID;

  /** Whether a replica that lags may be asked at first, where one may answer at all. */
  boolean anyReplica;

  /** Whether it is about a single entity, so that who answers as leader leads its shard. */
  boolean ofOneEntity;

  /** The endpoint to ask first, where it is not out; null lets the router choose. */
  @Nullable Endpoint first;

  /** Instead of the policy's. */
  @Nullable Integer retriesMax;

  /**
   * Where hooks are told that it begins: {@link HookList#callerContext} of the thread it is for.
   */
  Executor context = Runnable::run;

  Call(Operation operation, String target, long timeoutNanos) {
    this.operation = operation;
    this.target = target;
    this.timeoutNanos = timeoutNanos;
    this.writes = !operation.idempotent();
  }

  /** Makes it a read of this freshness, which the target says already. */
  void reads(Freshness wanted) {
    freshness = wanted;
    anyReplica = wanted.anyReplica();
  }
}
