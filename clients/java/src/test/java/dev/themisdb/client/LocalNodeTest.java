package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.testing.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Tests LocalNode, and a collection handle against it. */
class LocalNodeTest {

  static boolean isPossible() {
    return LiveNode.canStart();
  }

  private static Set<Path> folders() throws IOException {
    try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("themis-node-"))
          .collect(Collectors.toSet());
    }
  }

  @Test
  @EnabledIf(value = "isPossible", disabledReason = "no themis-server")
  void closeStopsNodeAndDeletesData() throws IOException {
    Set<Path> before = folders();
    String url;
    Set<Path> own;
    try (LocalNode node = LiveNode.startOwn(Map.of("limits.body_bytes_max", 1_000_000));
        ThemisClient db = node.client()) {
      url = node.url();
      own = new HashSet<>(folders());
      own.removeAll(before);
      assertFalse(own.isEmpty());

      var users = db.collection("users");
      assertEquals(0, users.count());
      assertFalse(users.iterate().hasNext());
      assertEquals(
          3000,
          users.putMany(
              IntStream.range(0, 3000)
                  .mapToObj(n -> Map.<String, Object>of("_id", "user-" + n, "n", n))
                  .toList()));
      assertEquals(3000, users.count());
      users.put("user-17", users.findOne(Map.of("n", 17)).orElseThrow());
      assertEquals("{\"n\":17}", db.get("document", "users", "user-17").orElseThrow().toString());
      // Query rows can be written to another collection.
      try (var rows = db.stream("FOR u IN users FILTER u.n < 5 RETURN u")) {
        assertEquals(5, db.collection("copies", JsonNode.class).putMany(rows));
      }
      String firstFive = "FOR d IN @@c FILTER d.n < 5 SORT d.n RETURN [d._key, d.n]";
      assertEquals(
          List.copyOf(db.query(firstFive, Map.of("@c", "users"))),
          db.query(firstFive, Map.of("@c", "copies")));
    }
    try (ThemisClient db = new ThemisClient(url)) {
      assertFalse(db.health().live());
    }
    assertTrue(folders().stream().noneMatch(own::contains));
  }

  @Test
  void missingServerErrorExplainsInstallation() {
    ConfigurationException error =
        assertThrows(
            ConfigurationException.class, () -> LocalNode.start("no-such-server", Map.of()));
    assertTrue(error.getMessage().contains("pip install themis-server"), error.getMessage());
  }

  @Test
  @EnabledIf(value = "isPossible", disabledReason = "no themis-server")
  void startupFailureIncludesLog() {
    ConfigurationException error =
        assertThrows(ConfigurationException.class, () -> LiveNode.startOwn(Map.of("http.prot", 1)));
    assertTrue(error.getMessage().contains("http.prot"), error.getMessage());
  }
}
