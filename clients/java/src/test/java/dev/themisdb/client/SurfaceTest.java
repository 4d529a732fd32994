package dev.themisdb.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Both clients have the same methods, and cover the whole specification. */
class SurfaceTest {

  private static final Path SPECIFICATION =
      Path.of("..", "..", "server", "src", "themis_server", "_generated", "openapi.json");
  private static final Map<String, String> BOXED =
      Map.of("boolean", "java.lang.Boolean", "long", "java.lang.Long");
  private static final Pattern WORD = Pattern.compile("_([a-z])");

  @Test
  void theAsyncClientHasTheSyncClientsMethodsWithFutures() {
    Set<String> surface = surface(ThemisClient.class);
    assertTrue(surface.size() > 200, () -> "only " + surface.size());
    assertEquals(surface, surface(AsyncThemisClient.class));
  }

  @Test
  void theClientsAreFinalAndExtendNothing() {
    for (Class<?> client : List.of(ThemisClient.class, AsyncThemisClient.class)) {
      assertEquals(Object.class, client.getSuperclass());
      assertTrue(Modifier.isFinal(client.getModifiers()));
    }
  }

  @Test
  void everyOperationHasTheMethodsThatTheSpecificationNames() throws IOException {
    Set<String> missing = new TreeSet<>();
    JsonNode paths = new ObjectMapper().readTree(SPECIFICATION.toFile()).get("paths");
    for (JsonNode path : paths) {
      for (JsonNode operation : path) {
        JsonNode named = operation.path("x-themis-sdk");
        List<String> names = new ArrayList<>();
        if (named.isTextual() || named.has("name")) {
          names.add(named.isTextual() ? named.textValue() : named.get("name").textValue());
        }
        named.path("by_hand").forEach(name -> names.add(name.textValue()));
        names.forEach(name -> missing.add(WORD.matcher(name).replaceAll(SurfaceTest::upper)));
      }
    }
    assertTrue(missing.size() > 40, missing::toString);
    Stream.concat(methods(ThemisClient.class), methods(DocumentCollection.class))
        .map(Method::getName)
        .forEach(missing::remove);
    assertEquals(Set.of(), missing);
  }

  private static String upper(MatchResult found) {
    return found.group(1).toUpperCase(Locale.ROOT);
  }

  /** Returns the public methods, including those of its interfaces. */
  private static Stream<Method> methods(Class<?> client) {
    return Arrays.stream(client.getMethods())
        .filter(method -> !Modifier.isStatic(method.getModifiers()));
  }

  private static Set<String> surface(Class<?> client) {
    return methods(client)
        .map(SurfaceTest::describe)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static String describe(Method method) {
    String given = method.getGenericReturnType().getTypeName();
    String result =
        given.startsWith("java.util.concurrent.CompletableFuture<")
            ? given.substring(given.indexOf('<') + 1, given.length() - 1)
            : given;
    String parameters =
        Arrays.stream(method.getGenericParameterTypes())
            .map(Object::toString)
            .collect(Collectors.joining(", "));
    // An async transaction function returns a stage.
    parameters =
        parameters.replaceAll(
            "AsyncDatabaseTransaction, .*CompletionStage<T>", "DatabaseTransaction, T");
    String plain =
        result.replaceAll("\\bAsync(?=\\w*(?:Iterator|Feed|Collection|Transaction|Client)\\b)", "");
    return method.getName() + "(" + parameters + "): " + BOXED.getOrDefault(plain, plain);
  }
}
