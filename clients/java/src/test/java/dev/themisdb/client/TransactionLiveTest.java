package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.QueryException;
import dev.themisdb.client.errors.TransactionEndedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Transactions against a real node: contention, copies and misuse. Conformance has the wire. */
@EnabledIf(value = "isPossible", disabledReason = "neither THEMIS_ENDPOINT nor themis-server")
class TransactionLiveTest {

  record Account(int n) {}

  private static LiveNode node;

  private final String namespace = "ns-" + UUID.randomUUID();
  private final ThemisClient client =
      ThemisClient.builder().endpoints(node.endpoint()).namespace(namespace).build();
  private final AsyncThemisClient async =
      AsyncThemisClient.builder().endpoints(node.endpoint()).namespace(namespace).build();

  static boolean isPossible() {
    return LiveNode.isPossible();
  }

  @BeforeAll
  static void start() {
    node = LiveNode.start();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void disconnect() {
    client.close();
    async.close();
  }

  @Test
  void contendedTransfersAllCommit() {
    client.batchPut("document", "accounts", Map.of("a", new Account(0), "b", new Account(0)));
    List<CompletableFuture<Integer>> runs =
        IntStream.range(0, 16).mapToObj(i -> async.runTransaction(this::transfer)).toList();
    assertEquals(
        IntStream.range(0, 16).boxed().toList(),
        runs.stream().map(CompletableFuture::join).sorted().toList());
  }

  private CompletableFuture<Integer> transfer(AsyncDatabaseTransaction tx) {
    var accounts = tx.collection("accounts", Account.class);
    var a = accounts.get("a").thenApply(Optional::orElseThrow);
    var b = accounts.get("b").thenApply(Optional::orElseThrow);
    return CompletableFuture.allOf(a, b)
        .thenRun(() -> assertEquals(0, a.join().n + b.join().n))
        .thenCompose(none -> accounts.put("a", new Account(a.join().n - 1)))
        .thenCompose(none -> accounts.put("b", new Account(b.join().n + 1)))
        .thenApply(none -> b.join().n);
  }

  @Test
  void concurrentStatementsKeepOrderAndParameters() {
    client.put("document", "things", "a", Map.of("list", List.of()));
    String append = "FOR t IN things UPDATE t WITH {list: PUSH(t.list, @n)} IN things";
    async
        .runTransaction(
            tx -> {
              Map<String, Integer> params = new HashMap<>();
              for (int n = 0; n < 4; n++) {
                params.put("n", n);
                var unused = tx.query(append, params);
              }
              return tx.collection("things").patch("a", Map.of("done", true));
            })
        .join();
    assertEquals(
        "[[0,1,2,3],true]",
        client.query("FOR t IN things RETURN [t.list, t.done]").get(0).toString());
  }

  @Test
  void aFailedStatementAbortsUnlessItWasHandled() {
    var ignored =
        async.runTransaction(
            tx -> {
              var unused = tx.query("RETURN FAIL('no')", Map.of());
              return tx.query("INSERT {_key: 'a'} INTO things", Map.of());
            });
    assertEquals(
        QueryException.class,
        assertThrows(CompletionException.class, ignored::join).getCause().getClass());
    async
        .runTransaction(
            tx ->
                tx.query("RETURN FAIL('no')", Map.of())
                    .exceptionallyCompose(
                        error -> tx.query("INSERT {_key: 'b'} INTO things", Map.of())))
        .join();
    assertEquals(List.of("b"), client.query("FOR t IN things RETURN t._key", String.class));
  }

  @Test
  void readsReturnCopies() {
    client.put("document", "accounts", "a", new Account(1));
    try (DatabaseTransaction tx = client.transaction()) {
      tx.collection("accounts").get("a").orElseThrow().put("n", 2);
      assertEquals(Optional.of(new Account(1)), tx.collection("accounts", Account.class).get("a"));
    }
  }

  @Test
  void aSingleAttemptWritesOnlyIfItIsCommitted() {
    try (AsyncDatabaseTransaction tx = async.transaction()) {
      tx.collection("things").put("discarded", Map.of()).join();
      tx.rollback();
      assertEquals(
          TransactionEndedException.class,
          assertThrows(CompletionException.class, tx.commit()::join).getCause().getClass());
    }
    try (AsyncDatabaseTransaction tx = async.transaction()) {
      tx.collection("things").put("kept", Map.of()).thenCompose(written -> tx.commit()).join();
    }
    assertEquals(List.of("kept"), client.query("FOR t IN things RETURN t._key", String.class));
  }

  @Test
  void aCancelledRunDoesNotCommit() {
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    async
        .runTransaction(tx -> tx.collection("things").put("a", Map.of()).thenCompose(no -> gate))
        .cancel(true);
    gate.complete(true);
    assertFalse(async.exists("document", "things", "a").join());
  }

  @Test
  void misuseIsRefused() {
    DatabaseTransaction closed = client.transaction();
    closed.collection("things").put("a", Map.of());
    WriteOptions keyed = WriteOptions.builder().idempotencyKey("k").build();
    assertThrows(
        ConfigurationException.class, () -> closed.collection("things").delete("a", keyed));
    closed.close();
    assertThrows(TransactionEndedException.class, closed::commit);
    assertThrows(TransactionEndedException.class, () -> closed.collection("things").get("a"));
    assertFalse(client.exists("document", "things", "a"));

    client.runTransaction(
        tx -> {
          assertThrows(ConfigurationException.class, client::transaction);
          assertThrows(ConfigurationException.class, tx::rollback);
          return assertThrows(ConfigurationException.class, tx::commit);
        });
  }
}
