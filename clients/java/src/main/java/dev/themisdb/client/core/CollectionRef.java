package dev.themisdb.client.core;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.BatchResult;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.InvalidUrnException;
import dev.themisdb.client.errors.ModelMismatchException;
import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.Operation;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Identifies a collection, and guesses its model until a response corrects that. */
final class CollectionRef {

  private final String namespace;
  private final String name;
  private final String modelIfMissing;
  private volatile Urn template;

  /** The first guess is the model that a write creates it with. Throws InvalidUrnException. */
  CollectionRef(String modelIfMissing, String namespace, String name) {
    this.template = Address.template(modelIfMissing, namespace, name);
    this.modelIfMissing = modelIfMissing;
    this.namespace = namespace;
    this.name = name;
  }

  String modelIfMissing() {
    return modelIfMissing;
  }

  String namespace() {
    return namespace;
  }

  String name() {
    return name;
  }

  /** Refuses the options of a call that name another namespace. */
  void checkNamespace(@Nullable String given) {
    if (given != null && !given.equals(namespace)) {
      throw new ConfigurationException(
          "the collection is in namespace '"
              + namespace
              + "', got '"
              + given
              + "': use a collection of that namespace");
    }
  }

  /** Returns a placeholder URN. A key that is a URN in this collection also resolves the model. */
  Urn template(@Nullable CharSequence key) {
    if (key != null && Address.isUrn(key.toString())) {
      String[] parts = key.toString().split(":", -1);
      if (parts.length == 6
          && Urn.MODELS.contains(parts[2])
          && parts[3].equals(namespace)
          && parts[4].equals(name)) {
        template = Address.template(parts[2], namespace, name);
      }
    }
    return template;
  }

  /**
   * Runs a flow that needs the model, and reruns it after a mismatch, which has no side effects.
   */
  <T> Step<T> run(Core core, @Nullable CharSequence key, Function<String, Step<T>> flow) {
    String guess = template(key).model();

    return Step.recovering(
        () -> flow.apply(guess).map(CollectionRef::throwIfMismatch),
        error -> {
          if (!(error instanceof ModelMismatchException mismatch)) {
            throw error;
          }
          return actualModel(core, mismatch)
              .then(
                  model -> {
                    template = Address.template(model, namespace, name);
                    return flow.apply(model);
                  });
        });
  }

  /** Runs a flow on one entity, whose key may be any primary key value. */
  <R> Step<R> runOnEntity(Core core, String key, Function<EntityLocator, Step<R>> flow) {
    Function<String, Step<R>> onKey =
        text -> run(core, text, model -> flow.apply(EntityLocator.of(model, name, text)));
    return Step.recovering(
        () -> onKey.apply(key),
        error -> {
          if (!(error instanceof InvalidUrnException)) {
            throw error;
          }
          return RowKeys.resolve(core, template, key).map(SystemAttributes::keyOf).then(onKey);
        });
  }

  /** Throws the error of a batch that did nothing because the collection has another model. */
  private static <T> T throwIfMismatch(T result) {
    if (result instanceof BatchResult<?> batch && batch.ok().isEmpty()) {
      for (BatchFailure failure : batch.failed()) {
        if (failure.error() instanceof ModelMismatchException mismatch) {
          throw mismatch;
        }
      }
    }
    return result;
  }

  private Step<String> actualModel(Core core, ModelMismatchException mismatch) {
    String reported = mismatch.problem().path("expected").textValue();
    if (reported != null) {
      return Step.done(reported);
    }
    // A HEAD response has no body to report the model in.
    RequestBuilder request =
        new RequestBuilder(
            Operation.GET_COLLECTION, CallOptions.builder().namespace(namespace).build());
    request.path("collection", name, RequestBuilder.NAME);
    return request.send(core, Collection.class, Collection::model);
  }
}
