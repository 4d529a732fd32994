package dev.themisdb.client.core;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.BatchResult;
import dev.themisdb.client.CallOptions;
import dev.themisdb.client.Urn;
import dev.themisdb.client.errors.ModelMismatchException;
import dev.themisdb.client.generated.Collection;
import dev.themisdb.client.generated.Operation;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The collection of a handle. Unless its model was given, the first call that needs it finds out.
 */
public final class CollectionRef {

  private final String namespace;
  private final String name;
  private final boolean findsModel;
  private volatile Urn any;

  /**
   * A collection; throws InvalidUrnException when it can be none.
   *
   * @param model its model, or the first guess
   * @param namespace where it is
   * @param name its name
   * @param findsModel whether the model is a guess
   */
  public CollectionRef(String model, String namespace, String name, boolean findsModel) {
    this.any = Address.anyOf(model, namespace, name);
    this.namespace = namespace;
    this.name = name;
    this.findsModel = findsModel;
  }

  /**
   * The collection of this name in another namespace.
   *
   * @param place the namespace
   * @param usual the first guess of its model, unless that was given
   * @return the collection
   */
  public CollectionRef in(String place, String usual) {
    return new CollectionRef(
        findsModel ? usual : model(), Checks.name(place, "namespace"), name, findsModel);
  }

  /**
   * Its model, as far as that is known.
   *
   * @return relational, document, graph, vector or timeseries
   */
  public String model() {
    return any.model();
  }

  /**
   * Where it is.
   *
   * @return the namespace
   */
  public String namespace() {
    return namespace;
  }

  /**
   * What it is called.
   *
   * @return the name
   */
  public String name() {
    return name;
  }

  /** The URN of any of its entities. A key that is a URN of the collection tells the model. */
  Urn any(@Nullable CharSequence key) {
    if (findsModel && key != null && Address.isUrn(key.toString())) {
      String[] parts = key.toString().split(":", -1);
      if (parts.length == 6
          && Urn.MODELS.contains(parts[2])
          && parts[3].equals(namespace)
          && parts[4].equals(name)) {
        any = Address.anyOf(parts[2], namespace, name);
      }
    }
    return any;
  }

  /**
   * Runs a flow that needs the model. A wrong one is refused before anything is done, so the flow
   * can be run again.
   *
   * @param <T> what it comes to
   * @param core the client's state
   * @param key the first key that it is about, if any
   * @param flow makes it of a model
   * @return what it comes to
   */
  public <T> Step<T> run(Core core, @Nullable CharSequence key, Function<String, Step<T>> flow) {
    String guess = any(key).model();
    if (!findsModel) {
      return flow.apply(guess);
    }
    return Step.recovering(
        () -> flow.apply(guess).map(CollectionRef::unlessMismatch),
        error -> {
          if (!(error instanceof ModelMismatchException mismatch)) {
            throw error;
          }
          return expected(core, mismatch)
              .then(
                  model -> {
                    any = Address.anyOf(model, namespace, name);
                    return flow.apply(model);
                  });
        });
  }

  /** Throws the error of a batch that did nothing because the collection has another model. */
  private static <T> T unlessMismatch(T result) {
    if (result instanceof BatchResult<?> batch && batch.ok().isEmpty()) {
      for (BatchFailure failure : batch.failed()) {
        if (failure.error() instanceof ModelMismatchException mismatch) {
          throw mismatch;
        }
      }
    }
    return result;
  }

  private Step<String> expected(Core core, ModelMismatchException mismatch) {
    String said = mismatch.problem().path("expected").textValue();
    if (said != null) {
      return Step.done(said);
    }
    // The answer to a HEAD has no body that would say it.
    RequestBuilder ask =
        new RequestBuilder(
            Operation.GET_COLLECTION, CallOptions.builder().namespace(namespace).build());
    ask.path("collection", name, RequestBuilder.NAME);
    return ask.answer(core, Collection.class, Collection::model);
  }
}
