package dev.themisdb.client.core;

import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.Operation;
import java.util.Map;
import java.util.Objects;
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
  // What the first write makes, unless it says otherwise.
  private static final String OF_NEW = "document";

  private final Map<String, String> known = new ConcurrentHashMap<>();

  @Nullable String known(String namespace, String collection) {
    return known.get(namespace + "/" + collection);
  }

  /** Asks for the model of a collection; that of a new one where there is none. */
  Step<String> ask(Core core, String namespace, String collection, EntityLocator.Asked asked) {
    String ofClient = core.options.model();
    return ofClient != null ? Step.done(ofClient) : fetch(core, namespace, collection, asked);
  }

  /** The cached or else the actual model; the client's model only stands for a new collection. */
  Step<String> find(Core core, String namespace, String collection) {
    String model = known(namespace, collection);
    EntityLocator.Asked asked = new EntityLocator.Asked(namespace, null, core.clock.getAsLong());
    return model != null ? Step.done(model) : fetch(core, namespace, collection, asked);
  }

  void clear() {
    known.clear();
  }

  private Step<String> fetch(
      Core core, String namespace, String collection, EntityLocator.Asked asked) {
    Operation operation = Operation.GET_COLLECTION;
    String target = Targets.path(operation, namespace, collection);
    Call call = new Call(operation, target, core.timeoutNanos(asked.timeout()));
    call.began = asked.began();
    call.namespace = namespace;
    call.expected = EXPECTED;
    return RetryLoop.perform(core, call)
        .map(
            answer -> {
              if (EntityFlows.isAbsent(answer)) {
                return Objects.requireNonNullElse(core.options.model(), OF_NEW);
              }
              String model = answer.decoded(Collection.class).model();
              if (known.size() >= COLLECTIONS_MAX) {
                known.clear();
              }
              known.put(namespace + "/" + collection, model);
              return model;
            });
  }
}
