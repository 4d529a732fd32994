package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.themisdb.client.errors.EncodingException;
import dev.themisdb.client.testing.ThemisExtension;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests what is particular to Java in typed writes; the conformance suite has the rest. */
@EnabledIf(value = "dev.themisdb.client.LiveNode#isPossible", disabledReason = "no themis-server")
@ExtendWith(ThemisExtension.class)
class TypedWritesLiveTest {

  record Ticket(long id, @Nullable Instant created, String title, int score) {}

  @Test
  void aZeroPrimitiveIsGeneratedOrStaysHidden(Database db) {
    db.admin().createCollection("tickets", "relational");
    var keyed =
        SetSchemaOptions.builder()
            .primaryKey(List.of("id"))
            .generated("id", "sequence:ticket")
            .generated("created", "now");
    db.admin().setSchema("tickets", Ticket.class, keyed.build());
    var tickets = db.collection("tickets", Ticket.class);
    Ticket fresh = new Ticket(0, null, "Printer", 7);
    Ticket first = tickets.insertAndGet(fresh);
    Ticket second = db.transaction(tx -> tx.collection(tickets).insertAndGet(fresh));
    tickets.putMany(List.of(fresh, fresh));
    db.transactionWithoutResult(tx -> tx.collection(tickets).putMany(List.of(fresh, fresh)));
    assertEquals(
        List.of(Optional.of(first), Optional.of(second)),
        tickets.getMany(List.of(first.id(), second.id())));
    assertEquals(
        6, tickets.count(Filters.and(Filters.gt("id", 0), Filters.gt("created", Instant.EPOCH))));

    Policy policy = Policy.allow(Policy.Action.READ, Policy.Action.UPDATE).withHidden("score");
    db.admin().setRole("customer", SetRoleOptions.builder().collection("tickets", policy).build());
    assertEquals(Map.of("tickets", policy), Policy.of(db.admin().getRole("customer")));
    var own = db.actingAs("customer", "ann", Map.of()).collection("tickets", Ticket.class);
    Ticket seen = own.get(first.id()).orElseThrow();
    own.put(seen.id(), new Ticket(seen.id(), seen.created(), "Scanner", seen.score()));
    assertEquals(
        new Ticket(first.id(), first.created(), "Scanner", 7),
        tickets.get(first.id()).orElseThrow());
  }

  record Offer(double lowest, int views) {}

  @Test
  void aZeroPrimitiveIsNoBound(Database db) {
    var offers = db.collection("offers", Offer.class);
    assertEquals(
        new Offer(5, 0), offers.update("tea", new Update().min("lowest", 5), UpdateOptions.UPSERT));
    assertEquals(1, offers.count(Map.of("views", 0)));
  }

  record Invoice(
      BigDecimal total,
      Optional<BigDecimal> tip,
      Instant sent,
      Optional<LocalDate> due,
      LocalDateTime printed,
      LocalTime cutoff,
      Duration took,
      List<Invoice> parts) {}

  @Test
  void theSchemaOfAClassTakesItsValuesAndKeepsTheirSqlTypes(Database db) {
    db.admin().createCollection("invoices", "document");
    db.admin().setSchema("invoices", Invoice.class);
    Invoice invoice =
        new Invoice(
            new BigDecimal("0.10"),
            Optional.of(new BigDecimal("0.20")),
            Instant.parse("2026-03-01T12:00:00.000001Z"),
            Optional.empty(),
            LocalDateTime.parse("2026-03-01T12:00:00.000001"),
            LocalTime.parse("08:30:00.000001"),
            Duration.ofMillis(1500),
            List.of());
    var invoices = db.collection("invoices", Invoice.class);
    assertEquals(invoice, invoices.insertAndGet(invoice));
    String types =
        "SELECT [typeof(total + tip)[:7], typeof(sent), typeof(due), typeof(cutoff)] AS types FROM invoices";
    assertEquals(
        List.of(Map.of("types", List.of("DECIMAL", "TIMESTAMP WITH TIME ZONE", "DATE", "TIME"))),
        db.sql(types));
  }

  record Load(String agent, @JsonAlias("n") long openCount, Optional<String> team) {}

  @Test
  void aRowNeedsItsColumns(Database db) {
    var loads = RowOptions.of(Load.class);
    assertEquals(
        List.of(new Load("sam", 3, Optional.empty())),
        db.sql("SELECT 'sam' AS agent, 3 AS n", List.of(), loads));
    assertEquals(
        "agent",
        assertThrows(EncodingException.class, () -> db.sql("SELECT 3 AS n", List.of(), loads))
            .field());
    assertEquals(
        "openCount",
        assertThrows(
                EncodingException.class, () -> db.sql("SELECT 'sam' AS agent", List.of(), loads))
            .field());
    var error =
        assertThrows(
            EncodingException.class,
            () -> db.query("INSERT {} INTO loads RETURN {open_count: 3}", Map.of(), loads));
    assertTrue(error.applied());
    db.undo(error.writeId());
    assertEquals(0, db.collection("loads").count());
  }

  record Owner(@JsonProperty(required = true) String name, int age) {}

  record Wallet(String _rev, int credits, Owner owner) {
    Wallet {
      if (credits < 0) {
        throw new IllegalArgumentException("overdrawn");
      }
    }
  }

  @Test
  void anUpdateThatTheConstructorWouldRefuseIsNotApplied(Database db) {
    var wallets = db.collection("wallets", Wallet.class);
    wallets.put("a", new Wallet(null, 9, null));
    Update spend = new Update().inc("credits", -1);
    IntStream.range(0, 8).parallel().forEach(n -> wallets.update("a", spend));
    List<WriteInfo> writes = new ArrayList<>();
    Wallet empty =
        wallets.update(
            "a",
            spend,
            UpdateOptions.DEFAULT.with(WriteOptions.builder().onWrite(writes::add).build()));
    for (Update wrong :
        List.of(spend, new Update().set("credits", -5), new Update().set("owner.age", 3))) {
      assertFalse(
          assertThrows(EncodingException.class, () -> wallets.update("a", wrong)).applied());
    }
    assertEquals(
        List.of(0, 1, empty),
        List.of(empty.credits(), writes.size(), wallets.get("a").orElseThrow()));
  }

  record Stock(Map<String, Integer> byShop, Optional<List<Long>> lots, String name) {}

  @Test
  void anUpdateIsCheckedAtAnyDepth(Database db) {
    var stocks = db.collection("stocks", Stock.class);
    stocks.put("a", new Stock(Map.of(), Optional.of(List.of(1L)), "tea"));
    for (Update wrong :
        List.of(
            new Update().set("byShop.oslo", "3"),
            new Update().inc("byShop.oslo", 0.5),
            new Update().set("lots.0", true),
            new Update().push("lots", 1.5),
            new Update().push("name", "x"),
            new Update().set("name", 5))) {
      assertFalse(assertThrows(EncodingException.class, () -> stocks.update("a", wrong)).applied());
    }
    Update right = new Update().inc("byShop.oslo", 2).push("lots", 2).set("name", null);
    assertEquals(
        new Stock(Map.of("oslo", 2), Optional.of(List.of(1L, 2L)), null),
        stocks.update("a", right));
  }

  @Test
  void aTransactionMergesATypedPutWithItsOtherWrites(Database db) {
    var plain = db.collection("offers");
    plain.putMany(
        List.of(Map.of("_key", "a", "shop", "x", "note", "y"), Map.of("_key", "b", "shop", "x")));
    db.transactionWithoutResult(
        tx -> {
          var offers = tx.collection("offers", Offer.class);
          offers.put("a", new Offer(1, 1));
          tx.collection(plain).patch("a", Collections.singletonMap("note", null));
          offers.delete("b");
          offers.put("b", new Offer(1, 1));
          offers.put("b", new Offer(1, 2));
        },
        TransactionOptions.DEFAULT.withCascades(CascadeTiming.DEFERRED));
    assertEquals(
        List.of(Arrays.asList(1, "x", null), Arrays.asList(2, null, null)),
        db.query("FOR o IN offers SORT o._key RETURN [o.views, o.shop, o.note]"));
  }

  @Test
  void iterateTakesAnOrder(Database db) {
    var offers = db.collection("offers", Offer.class);
    List<Offer> sorted = List.of(new Offer(3, 0), new Offer(2, 0), new Offer(1, 0));
    offers.putMany(sorted);
    try (var rows = offers.iterate(Map.of(), FindOptions.builder().sort("-lowest").build())) {
      assertEquals(sorted, rows.stream().toList());
    }
    assertEquals(
        List.of("offers"),
        db.admin().iterateCollections().stream().map(each -> each.name()).toList());
  }
}
