package dev.themisdb.samples;

import dev.themisdb.client.ConnectOptions;
import dev.themisdb.client.Database;
import dev.themisdb.client.RetryPolicy;
import dev.themisdb.client.Themis;
import dev.themisdb.client.WriteOptions;
import dev.themisdb.client.errors.ApiException;
import dev.themisdb.client.errors.CallException;
import dev.themisdb.client.errors.PreconditionFailedException;
import dev.themisdb.client.errors.TransportException;
import dev.themisdb.client.testing.FakeTransport;
import dev.themisdb.client.transport.TransportFailure;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** Handle errors, and see which ones the SDK retries. */
final class RetriesAndErrors {

  public static void main(String[] args) {
    String uuid = UUID.randomUUID().toString();
    try (Database db = Themis.connect(Sample.url())) {
      db.collection("errors").put(uuid, Map.of("n", 1));
      try {
        db.collection("errors").put(uuid, Map.of("n", 2), WriteOptions.ifNew());
      } catch (PreconditionFailedException e) {
        System.out.println("a condition failed; the current version is " + e.version());
      }
      try {
        db.collection("errors").insert(Map.of("_key", uuid));
      } catch (ApiException e) {
        System.out.println("refused: " + e.code() + ": " + e.detail());
      }
      db.collection("errors").delete(uuid);
    }

    // This transport reaches no node, so the call exhausts its retries.
    FakeTransport down =
        new FakeTransport(
            request -> {
              throw new TransportFailure(TransportFailure.Kind.CONNECT, "refused", false);
            });
    RetryPolicy fastRetries =
        RetryPolicy.DEFAULT
            .withRetriesMax(2)
            .withBackoff(Duration.ofMillis(10), Duration.ofMillis(20));
    try (Database unreachable =
        Themis.connect(
            "http://fake", ConnectOptions.builder().transport(down).retry(fastRetries).build())) {
      unreachable.collection("errors").put(uuid, Map.of("n", 1));
    } catch (TransportException e) {
      describe(e);
      Sample.check(e.attempts() == 3 && !e.outcomeUnknown());
    }
  }

  private static void describe(CallException e) {
    System.out.println("after " + e.attempts() + " attempts: " + e.reason());
    System.out.println("outcome unknown: " + e.outcomeUnknown());
    System.out.println("request ID: " + e.requestId());
  }
}
