package dev.themisdb.client.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.TransactionOptions;
import dev.themisdb.client.WriteOptions;
import java.time.Duration;
import java.util.function.Function;

/**
 * An update whose result the class may refuse, as when its constructor has a minimum. It runs as a
 * transaction, which commits only if the result can be read.
 */
final class CheckedUpdate<T> {

  private final Json json;
  private final TypeReference<T> type;
  private final RerunPolicy policy;
  private final Function<TransactionAttempt, Step<ObjectNode>> update;

  CheckedUpdate(
      Core core,
      TypeReference<T> type,
      WriteOptions options,
      Function<TransactionAttempt, Step<ObjectNode>> update) {
    Duration timeout = Duration.ofNanos(core.timeoutNanos(options.timeout()));
    this.json = core.options.json();
    this.type = type;
    this.policy =
        new RerunPolicy(
            core.reportingTo(options.onWrite()), TransactionOptions.DEFAULT.withTimeout(timeout));
    this.update = update;
  }

  Step<T> run() {
    TransactionAttempt attempt = policy.nextInnerAttempt();
    return Step.recovering(
        () -> update.apply(attempt).then(document -> commit(attempt, document)),
        error ->
            policy
                .shouldRerun(attempt, error)
                .then(
                    again -> {
                      if (!again) {
                        throw error;
                      }
                      return run();
                    }));
  }

  private Step<T> commit(TransactionAttempt attempt, ObjectNode document) {
    T checked = json.decoder.row(document.deepCopy(), type);
    return attempt
        .commit()
        .map(
            done ->
                attempt.committed.isEmpty()
                    ? checked
                    : json.decoder.row(
                        document.put("_rev", Long.toString(attempt.committed.get(0).version())),
                        type));
  }
}
