package dev.themisdb.client.core;

import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.Operation;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the model of each collection, for addresses that lack it, such as {@code users/alice}. An
 * entry is fetched again when a server reports a mismatch.
 */
final class ModelCache {

  private static final int COLLECTIONS_MAX = 4096;
  private static final Set<Integer> EXPECTED = Set.of(404);
  // The default model of an implicitly created collection.
  private static final String DEFAULT_MODEL = "document";

  private final Map<String, String> known = new ConcurrentHashMap<>();

  @Nullable String known(String namespace, String collection) {
    return known.get(namespace + "/" + collection);
  }

  /** Returns the client's default model if set, and otherwise fetches the collection's. */
  Step<String> resolve(
      Core core, String namespace, String collection, EntityLocator.CallScope scope) {
    String configured = core.options.model();
    return configured != null
        ? Step.done(configured)
        : fetch(core, namespace, collection, scope, DEFAULT_MODEL);
  }

  /** Returns the cached or fetched model. A missing collection gets {@code ifMissing}. */
  Step<String> find(Core core, String namespace, String collection, String ifMissing) {
    String model = known(namespace, collection);
    EntityLocator.CallScope scope =
        new EntityLocator.CallScope(namespace, null, core.clock.getAsLong());
    return model != null ? Step.done(model) : fetch(core, namespace, collection, scope, ifMissing);
  }

  void clear() {
    known.clear();
  }

  private Step<String> fetch(
      Core core,
      String namespace,
      String collection,
      EntityLocator.CallScope scope,
      String ifMissing) {
    Operation operation = Operation.GET_COLLECTION;
    String target = Targets.path(operation, namespace, collection);
    Call call = new Call(operation, target, core.timeoutNanos(scope.timeout()));
    call.startedAt = scope.startedAt();
    call.namespace = namespace;
    call.expected = EXPECTED;
    return RetryLoop.perform(core, call)
        .map(
            reply -> {
              if (EntityFlows.isAbsent(reply)) {
                return ifMissing;
              }
              String model = reply.decoded(Collection.class).model();
              if (known.size() >= COLLECTIONS_MAX) {
                known.clear();
              }
              known.put(namespace + "/" + collection, model);
              return model;
            });
  }
}
