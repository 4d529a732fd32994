package dev.themisdb.client.core;

import dev.themisdb.client.core.BatchItems.Item;
import dev.themisdb.client.core.BatchItems.Outcome;
import dev.themisdb.client.core.BatchItems.Rejection;
import dev.themisdb.client.errors.CallInterruptedException;
import dev.themisdb.client.errors.ClientClosedException;
import dev.themisdb.client.errors.ThemisException;
import dev.themisdb.client.errors.TimeoutException;
import dev.themisdb.client.errors.TooLargeException;
import dev.themisdb.client.generated.Operation;
import dev.themisdb.client.placement.XxHash64;
import dev.themisdb.client.transport.Endpoint;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes one batch: sends all items, then retries transient failures in rounds.
 *
 * <p>Only one request sees whole transactions, so a strong read is one, or else its requests share
 * a snapshot. Other reads are grouped by a near replica of their shard and sent concurrently.
 * Writes are split by size only, so that a repeated batch has the same requests under any topology.
 * They are sent one request at a time, until a response shows that no constraint makes their order
 * matter.
 *
 * <p>Items that failed transiently (no leader, moved to another shard, response too large) are
 * retried within the same deadline. If their request's idempotency key may be used more than once,
 * the whole request is resent under it: an item that is sent under two keys can be written twice.
 */
final class BatchRun {

  static final int BATCH_ITEMS_MAX = 10_000;
  static final int BATCH_BYTES_MAX = 8 * 1024 * 1024;

  // An upper bound on the JSON that surrounds the items, apart from its prefix.
  private static final int ENVELOPE_BYTES = 32;
  private static final int KEY_CHARS_MAX = 255;
  private static final Set<String> MOVED_CODES =
      Set.of("wrong_shard", "no_leader", "node_unreachable", "stale_epoch");
  private static final String UNKNOWN = "outcome_unknown";
  private static final String RESPONSE_LIMIT = "batch_response_limit";

  /** The result of one request, with an outcome per item. */
  private record PartResult(
      Part part,
      List<Outcome> outcomes,
      boolean ordered,
      @Nullable ThemisException error,
      @Nullable CallResult reply) {}

  /** Items bound for one node, which is null if their leader is unknown. */
  private record Group(@Nullable Endpoint node, List<Item> items) {}

  /**
   * One request.
   *
   * @param items its items
   * @param name the suffix for a derived idempotency key, or null to use the batch's key
   * @param node the preferred node, or null to let the router choose
   * @param near whether any replica may serve it
   * @param resent whether it has already received a response under the same key
   */
  private record Part(
      List<Item> items,
      @Nullable String name,
      @Nullable Endpoint node,
      boolean near,
      boolean resent) {
    Part half(int from, int to) {
      return new Part(items.subList(from, to), name == null ? "0" : name, node, near, resent);
    }
  }

  private final Core core;
  private final Operation operation;
  private final String target;
  private final String bodyPrefix;
  private final long deadline;
  private final Map<String, String> headers;
  private final Freshness freshness;
  private final boolean repeatable;
  private final boolean independent;
  private final BatchItems results;
  private final Executor context;
  private final boolean hasCallersKey;
  private final List<ThemisException> errors = new ArrayList<>();
  private final boolean ordered;
  private boolean hasResponse;
  private boolean isWhole;
  private RetryLimiter limiter;
  private long roundStartedAt;
  private int round;

  /**
   * Prepares a batch.
   *
   * @param headers the request headers, including any idempotency key
   * @param ordered false if writes may be grouped by leader, which saves forwarding them
   * @param items the items to send
   * @param results collects their outcomes
   */
  BatchRun(
      Core core,
      Operation operation,
      String target,
      String bodyPrefix,
      long deadline,
      Map<String, String> headers,
      boolean hasCallersKey,
      boolean ordered,
      Freshness freshness,
      List<Item> items,
      BatchItems results) {
    this.core = core;
    this.operation = operation;
    this.target = target;
    this.limiter = new RetryLimiter(core, operation, null);
    this.bodyPrefix = bodyPrefix;
    this.deadline = deadline;
    this.headers = headers;
    this.freshness = freshness;
    this.repeatable = operation.idempotent() || headers.containsKey(Headers.IDEMPOTENCY_KEY);
    this.hasCallersKey = hasCallersKey && repeatable;
    this.ordered = ordered;
    this.results = results;
    this.context = core.hooks.callerContext();
    // An item resent could overtake another one with the same URN, or read another snapshot.
    this.independent = !freshness.isSnapshot() && (operation.idempotent() || allDifferent(items));
  }

  private static boolean allDifferent(List<Item> items) {
    Set<Object> urns = new HashSet<>();
    return items.stream().allMatch(item -> urns.add(item.urn()));
  }

  /** Reads with one request, also on a retry; false if that or its response is too large. */
  Step<Boolean> runWhole(List<Item> items) {
    if (chunks(items).size() > 1) {
      return Step.done(false);
    }
    isWhole = true;
    return Step.recovering(
        () -> run(items).map(done -> items.stream().noneMatch(this::didNotFit)),
        error -> {
          if (error instanceof TooLargeException) {
            return Step.done(false);
          }
          throw error;
        });
  }

  private boolean didNotFit(Item item) {
    return results.code(item.index()).equals(RESPONSE_LIMIT);
  }

  Step<BatchItems> run(List<Item> items) {
    if (items.isEmpty() || !core.router.needsTopology()) {
      return begin(items);
    }
    if (core.hasTokenProvider && core.root.token == null) {
      // Loading the topology needs the token too. If the fetch times out, each request reports
      // that.
      return Step.after(
          new Effect.FetchToken(null, deadline - core.clock.getAsLong()),
          fetched -> loadTopology(items));
    }
    return loadTopology(items);
  }

  private Step<BatchItems> loadTopology(List<Item> items) {
    return Step.await(
        new Effect.LoadTopology(
            Math.min(deadline - core.clock.getAsLong(), RetryLoop.TOPOLOGY_TIMEOUT_NANOS), false),
        (value, failure) -> {
          throwIfInterrupted(failure, false);
          return begin(items);
        });
  }

  private Step<BatchItems> begin(List<Item> items) {
    if (items.isEmpty()) {
      return Step.done(results);
    }
    boolean grouped = operation.idempotent() || (independent && !ordered && !hasCallersKey);
    return proceed(grouped ? partsByNode(items) : partsInOrder(items), grouped);
  }

  private Step<BatchItems> proceed(List<Part> parts, boolean concurrently) {
    if (parts.isEmpty()) {
      if (!hasResponse) {
        // Without any response the whole call fails. An unknown outcome takes precedence.
        throw errors.stream().filter(FailureSummary::isInDoubt).findFirst().orElse(errors.get(0));
      }
      return Step.done(results);
    }
    int count = concurrently ? parts.size() : 1;
    List<Part> rest = parts.subList(count, parts.size());
    limiter = new RetryLimiter(core, operation, null);
    round = 0;
    return round(parts.subList(0, count))
        .then(done -> proceed(rest, independent && rest.stream().allMatch(this::isUnordered)));
  }

  private boolean isUnordered(Part part) {
    return part.items.stream().map(Item::collection).allMatch(results.unordered::contains);
  }

  private Step<BatchItems> round(List<Part> parts) {
    List<Supplier<Step<List<PartResult>>>> flows = new ArrayList<>();
    parts.forEach(part -> flows.add(() -> attempt(part)));
    round++;
    roundStartedAt = core.clock.getAsLong();
    return Step.await(
        new Effect.Gather<>(flows, core.options.parallel()),
        (outcomes, failure) -> {
          throwIfInterrupted(failure, true);
          if (failure instanceof ClientClosedException closed) {
            // After the first round, items keep the outcome that they have.
            return round > 1
                ? Step.done(results)
                : finishRound(parts.stream().map(part -> failed(part, closed)).toList());
          }
          return finishRound(flatten(Step.orThrow(outcomes, failure)));
        });
  }

  private static List<PartResult> flatten(List<Effect.Outcome<List<PartResult>>> outcomes) {
    List<PartResult> sent = new ArrayList<>();
    for (Effect.Outcome<List<PartResult>> outcome : outcomes) {
      sent.addAll(Step.orThrow(outcome.value(), outcome.error()));
    }
    return sent;
  }

  private Step<BatchItems> finishRound(List<PartResult> sent) {
    List<Item> pending = new ArrayList<>();
    List<Part> next = new ArrayList<>();
    int requested = 0;
    for (PartResult request : sent) {
      List<Item> toRetry = recordOutcomes(request);
      requested += request.part.items.size();
      pending.addAll(toRetry);
      if (!toRetry.isEmpty()) {
        next.add(
            keepsKey(request)
                ? new Part(request.part.items, request.part.name, null, false, true)
                : new Part(toRetry, String.valueOf(round), null, false, false));
      }
    }
    if (pending.isEmpty() || (isWhole && pending.stream().anyMatch(this::didNotFit))) {
      return Step.done(results);
    }
    boolean responseWasFull = pending.stream().allMatch(this::didNotFit);
    if (pending.size() < requested && responseWasFull) {
      // Request the remainder immediately; this does not count as a retry.
      return round(operation.idempotent() ? partsByNode(pending) : next);
    }
    List<String> codes = pending.stream().map(item -> results.code(item.index())).toList();
    Long retryAfter = results.retryAfterNanos(pending);
    Long wait = limiter.nextWaitNanos(codes, retryAfter, roundStartedAt, deadline);
    if (wait == null) {
      return Step.done(results);
    }
    if (codes.stream().anyMatch(MOVED_CODES::contains)) {
      core.requestRefresh.run();
    }
    return Step.await(
        new Effect.Sleep(wait),
        (value, failure) -> {
          throwIfInterrupted(failure, false);
          if (failure instanceof ClientClosedException) {
            return Step.done(results);
          }
          Step.orThrow(value, failure);
          List<Item> again = isWhole ? sent.get(0).part.items : pending;
          return round(operation.idempotent() ? partsByNode(again) : next);
        });
  }

  /** Whether a request may have written an item that it does not report as written. */
  private static boolean leavesDoubt(PartResult request, Outcome outcome) {
    CallResult reply = request.reply;
    if (reply == null) {
      return FailureSummary.isInDoubt(request.error);
    }
    int status = outcome instanceof Rejection item ? item.problem().path("status").intValue() : 500;
    return reply.isWrite()
        && (reply.followsDoubt() || (status >= 500 && status != 503 && status != 507));
  }

  /** Records each item's outcome, and returns the items to retry. */
  private List<Item> recordOutcomes(PartResult request) {
    List<Item> toRetry = new ArrayList<>();
    boolean unordered = !request.ordered && !operation.idempotent();
    boolean mayRetryUnknown = operation.idempotent() || keepsKey(request);
    results.unordered.clear();
    for (int i = 0; i < request.outcomes.size(); i++) {
      Item item = request.part.items.get(i);
      Outcome outcome = request.outcomes.get(i);
      if (request.part.resent && !isTransient(results.outcome(item.index()))) {
        continue;
      }
      // A failed retry does not resolve an unknown outcome.
      boolean isAnswer = request.error == null && !isTransient(outcome);
      if (isAnswer
          || !(isUnknown(item) || (request.error != null && results.inDoubt.get(item.index())))) {
        results.setOutcome(item.index(), outcome, request.reply);
      }
      if (!(outcome instanceof BatchItems.Success) && leavesDoubt(request, outcome)) {
        results.inDoubt.set(item.index());
      }
      if (unordered && outcome instanceof BatchItems.Success) {
        results.unordered.add(item.collection());
      }
      if (isTransient(outcome) && independent && (mayRetryUnknown || !isUnknown(item))) {
        toRetry.add(item);
      }
    }
    if (request.error == null) {
      hasResponse = true;
    } else {
      errors.add(request.error);
    }
    return toRetry;
  }

  private boolean isUnknown(Item item) {
    return results.code(item.index()).equals(UNKNOWN);
  }

  private static boolean isTransient(Outcome outcome) {
    return outcome instanceof Rejection rejection && rejection.retryable();
  }

  /** Whether the caller may repeat a write, or an earlier attempt of it may have been applied. */
  private boolean keepsKey(PartResult sent) {
    boolean wasRepeated = sent.part.resent || (sent.reply != null && sent.reply.attempts() > 1);
    boolean hasUnknown =
        limiter.hasUnlimitedFailover()
            && sent.outcomes.stream()
                .anyMatch(one -> one instanceof Rejection item && item.code().equals(UNKNOWN));
    return hasCallersKey || (repeatable && (wasRepeated || hasUnknown));
  }

  // Requests

  private List<Part> partsByNode(List<Item> items) {
    if (freshness.isSnapshot() || isWhole) {
      // Each request reads its own state.
      return List.of(new Part(items, null, null, false, false));
    }
    // Retries go to the leaders.
    boolean near = freshness.anyReplica() && round == 0;
    List<Part> parts = new ArrayList<>();
    for (Group group : byNode(items, near)) {
      for (List<Item> chunk : chunks(group.items)) {
        parts.add(new Part(chunk, "0", near ? group.node : null, near, false));
      }
    }
    return parts;
  }

  private List<Part> partsInOrder(List<Item> items) {
    List<List<Item>> chunks = chunks(items);
    String name = chunks.size() > 1 ? "0" : null;
    return chunks.stream().map(chunk -> new Part(chunk, name, null, false, false)).toList();
  }

  /** Groups items by the node that hosts their shard. */
  private Collection<Group> byNode(List<Item> items, boolean near) {
    TopologyView view = core.router.view();
    if (view == null) {
      return List.of(new Group(null, items));
    }
    Map<String, Group> groups = new LinkedHashMap<>();
    Map<String, Group> ofShard = new HashMap<>();
    for (Item item : items) {
      PlacementCache.PlacementKey placement = core.placements.get(item.urn().namespace());
      long hash = placement == null ? item.hash() : placement.hash();
      String shardId = view.shardOf(hash);
      Group group = ofShard.get(shardId);
      if (group == null) {
        Endpoint node = near ? nearbyReplica(hash, groups) : core.router.leader(hash);
        String name = node == null ? "" : node.url();
        group = groups.computeIfAbsent(name, unused -> new Group(node, new ArrayList<>()));
        ofShard.put(shardId, group);
      }
      group.items.add(item);
    }
    return groups.values();
  }

  /** Picks a nearby replica, preferring one that is already in use to minimize requests. */
  private @Nullable Endpoint nearbyReplica(long hash, Map<String, Group> taken) {
    List<Endpoint> nearest = core.router.nearest(hash);
    for (Endpoint endpoint : nearest) {
      if (taken.containsKey(endpoint.url())) {
        return endpoint;
      }
    }
    return nearest.isEmpty() ? core.router.leader(hash) : core.router.pickRandom(nearest);
  }

  /**
   * Splits at 10,000 items or 8 MiB. An oversized item is sent alone, so that only it is rejected.
   */
  private List<List<Item>> chunks(List<Item> items) {
    List<List<Item>> chunks = new ArrayList<>();
    List<Item> chunk = List.of();
    int size = BATCH_BYTES_MAX;
    for (Item item : items) {
      int bytes = item.encoded().length + 1;
      if (size + bytes > BATCH_BYTES_MAX || chunk.size() >= BATCH_ITEMS_MAX) {
        chunk = new ArrayList<>();
        chunks.add(chunk);
        size = ENVELOPE_BYTES + bodyPrefix.length();
      }
      chunk.add(item);
      size += bytes;
    }
    return chunks;
  }

  private Step<List<PartResult>> attempt(Part part) {
    return Step.recovering(() -> send(part), error -> Step.done(List.of(failed(part, error))));
  }

  private static PartResult failed(Part part, ThemisException error) {
    if (error instanceof CallInterruptedException) {
      throw error;
    }
    Outcome failure = new BatchItems.Failure(error);
    return new PartResult(part, Collections.nCopies(part.items.size(), failure), true, error, null);
  }

  private static PartResult parseResponse(Part part, CallResult reply) {
    boolean orderMatters = reply.response().header("themis-ordered") != null;
    return new PartResult(
        part, BatchItems.read(reply, part.items.size()), orderMatters, null, reply);
  }

  private Step<List<PartResult>> sendHalves(Part part) {
    int size = part.items.size();
    return attempt(part.half(0, size / 2))
        .then(
            first ->
                attempt(part.half(size / 2, size))
                    .map(second -> Stream.concat(first.stream(), second.stream()).toList()));
  }

  private Step<List<PartResult>> send(Part part) {
    List<Item> chunk = part.items;
    byte[] body = body(chunk);
    long left = deadline - core.clock.getAsLong();
    if (left <= 0) {
      throw new TimeoutException(
          operation.operationId() + " timed out before it was sent", 0, "-", false, null);
    }
    Call call = new Call(operation, target, left);
    call.headers.putAll(part.name == null ? headers : withPartKey(part.name, body));
    call.body = body;
    call.namespace = chunk.get(0).urn().namespace();
    call.keyHash = chunk.get(0).hash();
    call.repeatable = repeatable;
    call.reads(freshness);
    call.anyReplica = part.near;
    call.first = part.node;
    call.context = context;
    return Step.recovering(
        () -> RetryLoop.perform(core, call).map(reply -> List.of(parseResponse(part, reply))),
        error -> {
          boolean splits =
              error instanceof TooLargeException tooLarge
                  && chunk.size() > 1
                  && !tooLarge.outcomeUnknown()
                  && !freshness.isSnapshot()
                  && !isWhole
                  && !tooLarge.code().equals("document_too_large");
          if (!splits) {
            throw error;
          }
          // This server allows less than we assumed.
          return sendHalves(part);
        });
  }

  private byte[] body(List<Item> chunk) {
    int size = ENVELOPE_BYTES + bodyPrefix.length() + chunk.size();
    for (Item item : chunk) {
      size += item.encoded().length;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream(size);
    out.writeBytes(bodyPrefix.getBytes(StandardCharsets.US_ASCII));
    boolean first = true;
    for (Item item : chunk) {
      if (!first) {
        out.write(',');
      }
      first = false;
      out.writeBytes(item.encoded());
    }
    out.write(']');
    out.write('}');
    return out.toByteArray();
  }

  /** Derives the key of a partial request from the batch's key, the round and the body. */
  private Map<String, String> withPartKey(String part, byte[] body) {
    String key = headers.get(Headers.IDEMPOTENCY_KEY);
    if (key == null) {
      return headers;
    }
    String digest = XxHash64.toHex(XxHash64.hash(body));
    String partKey = key + "." + part + "." + digest;
    if (partKey.length() > KEY_CHARS_MAX) {
      partKey = XxHash64.toHex(XxHash64.hash(key)) + "." + part + "." + digest;
    }
    Map<String, String> changed = new LinkedHashMap<>(headers);
    changed.put(Headers.IDEMPOTENCY_KEY, partKey);
    return changed;
  }

  private void throwIfInterrupted(@Nullable Throwable failure, boolean inFlight) {
    if (failure instanceof InterruptedException || failure instanceof Step.Interruption) {
      throw new CallInterruptedException(
          operation.operationId() + " was interrupted",
          0,
          "-",
          inFlight && !operation.idempotent(),
          failure);
    }
  }
}
