package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.ArrayMatching;
import dev.themisdb.client.testing.ThemisExtension;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.ExtendWith;

/** The search of a collection against a node. */
@Timeout(600)
@ExtendWith(ThemisExtension.class)
@EnabledIfEnvironmentVariable(named = "THEMIS_SERVER", matches = ".+")
class SearchLiveTest {

  private static final LocalDate ONE = LocalDate.of(2026, 1, 1);
  private static final LocalDate TWO = LocalDate.of(2026, 2, 1);

  record Review(String text, Duration used) {}

  record Product(
      String _key,
      @JsonProperty("product_name") String name,
      List<Review> reviews,
      @JsonProperty("sold_on") @JsonFormat(pattern = "yyyy/MM/dd") List<LocalDate> sold) {}

  private static final Review REVIEW = new Review("Fine headphones", Duration.ofHours(2));
  private static final Product BUDS =
      new Product("buds", "Wireless <b>headphones</b>", List.of(), List.of(ONE, TWO));
  private static final Product CANS =
      new Product("cans", "Studio monitors", List.of(REVIEW), List.of(TWO));

  private static SearchOptions.Builder inTexts() {
    return SearchOptions.builder().fields(List.of("name", "reviews[*].text"));
  }

  private static <T> List<T> documents(SearchResult<T> found) {
    return found.hits().stream().map(SearchHit::document).toList();
  }

  @Test
  void namesAndValuesAreThoseOfTheDocumentType(Database db) {
    var products = db.collection("products", Product.class);
    products.putMany(List.of(BUDS, CANS));
    var options = inTexts().fields(Map.of("name", 9, "reviews[*].text", 1)).highlight(true);
    options.facets(List.of("sold", "reviews[*].used")).limit(1);
    SearchResult<Product> found = products.search("hedphones", options.build());
    assertEquals(List.of(BUDS), documents(found));
    assertEquals(2, found.total());
    assertEquals(
        Map.of(
            "name", List.of("Wireless &lt;b&gt;<mark>headphones</mark>&lt;/b&gt;"),
            "reviews[*].text", List.of()),
        found.hits().get(0).highlights());
    assertEquals(
        Map.of(
            "sold", List.of(new FacetCount(TWO, 2), new FacetCount(ONE, 1)),
            "reviews[*].used", List.of(new FacetCount(REVIEW.used(), 1))),
        found.facets());
    var rows = db.query(found.aql(), found.bindVars(), RowOptions.of(JsonNode.class));
    assertEquals(2, rows.get(0).path("total").asInt());

    Map<String, ?> early = Filters.eq("sold", ONE);
    Map.<Map<String, ?>, List<Product>>of(
            early,
            List.of(BUDS),
            Map.of("name", Pattern.compile("^studio", Pattern.CASE_INSENSITIVE)),
            List.of(CANS),
            Filters.matching(ArrayMatching.WHOLE, Filters.eq("sold", TWO)),
            List.of())
        .forEach(
            (filter, expected) ->
                assertEquals(
                    expected,
                    documents(products.search("headphones", inTexts().filter(filter).build()))));
  }

  record Named(String _key, @JsonProperty("product_name") String name) {}

  @Test
  void hitsAreGroupedSortedAndProjected(Database db) {
    var products = db.collection("products", Product.class);
    products.putMany(List.of(BUDS, CANS, new Product("twin", CANS.name(), List.of(), List.of())));
    var options = SearchOptions.builder().groupBy("name").sort(List.of("-name", "_key"));
    options.facets(List.of("name")).facetLimit(1).projection(Map.of("name", 1));
    var found = db.collection("products", Named.class).search("", options.build());
    assertEquals(
        List.of(new Named("buds", BUDS.name()), new Named("cans", CANS.name())), documents(found));
    assertEquals(Map.of("name", 1L), found.facetsOmitted());
    assertThrows(ConfigurationException.class, () -> products.search("", options.build()));
  }

  @Test
  void anUntypedCollectionGivesPlainValues(Database db) {
    var notes = db.collection("notes");
    var options =
        SearchOptions.builder().facets(List.of("price")).vector(new float[] {0, 1}).build();
    assertEquals(Map.of("price", List.of()), notes.search("", options).facets());
    var price = new BigDecimal("19.000000000000000000001");
    notes.put("a", Map.of("price", price, "embedding", List.of(0, 1)));
    var found = notes.search("", options);
    assertEquals(notes.find(Map.of()), documents(found));
    assertEquals(List.of(new FacetCount(price, 1)), found.facets().get("price"));
  }

  @Test
  void unknownFieldsAndTransactionsAreRefused(Database db) {
    var products = db.collection("products", Product.class);
    for (SearchOptions.Builder options :
        List.of(
            inTexts().fields(List.of("typo")),
            inTexts().fields(List.of("name", "product_name")),
            inTexts().facets(List.of("reviews[0].typo")),
            inTexts().filter(Filters.eq("typo", 1)),
            inTexts().vectorField("typo"))) {
      assertThrows(ConfigurationException.class, () -> products.search("tea", options.build()));
    }
    var refusal =
        assertThrows(
            ConfigurationException.class,
            () -> db.transaction(tx -> tx.collection(products).search("tea")));
    assertTrue(refusal.getMessage().startsWith("search is not supported in a transaction"));
  }
}
