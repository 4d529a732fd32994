package dev.themisdb.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The SDK fits the Jackson on the class path, which need not be the one it was compiled with. */
class JacksonVersionTest {

  private static final Path CLASSES = Path.of("target", "classes");
  private static final Pattern REFERENCE =
      Pattern.compile("(?:Method|Field)ref .*// (com/fasterxml/[\\w/$]+)\\.(\\S+)");
  private static final Map<Type, Object> SCALARS =
      Map.of(
          String.class,
          "你好，😀",
          Integer.class,
          7,
          Long.class,
          9007199254740993L,
          Double.class,
          0.1,
          Number.class,
          9007199254740993L,
          Boolean.class,
          true,
          Object.class,
          "any",
          Instant.class,
          Instant.ofEpochMilli(1234));

  @Test
  void theRequestedVersionIsOnTheClassPath() {
    assertEquals(System.getProperty("jackson.version"), new ObjectMapper().version().toString());
  }

  @Test
  void everyMemberThatTheSdkUsesExists() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("-v"));
    for (Path file : classFiles(CLASSES)) {
      if (Files.readString(file, StandardCharsets.ISO_8859_1)
          .matches("(?s).*[^L]com/fasterxml/jackson/(core|data).*")) {
        arguments.add(file.toString());
      }
    }
    StringWriter listing = new StringWriter();
    PrintWriter out = new PrintWriter(listing);
    ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new));
    List<MatchResult> references = REFERENCE.matcher(listing.toString()).results().toList();
    assertTrue(references.size() > 100);
    for (MatchResult reference : references) {
      String owner = reference.group(1).replace('/', '.');
      // Only versions that have this type call the method that uses it.
      if (!owner.endsWith("$NumberTypeFP")) {
        assertTrue(members(Class.forName(owner)).contains(reference.group(2)), reference.group());
      }
    }
  }

  @Test
  void everyResponseModelIsReadAsItWasWritten() throws Exception {
    int models = 0;
    for (Path file : classFiles(CLASSES.resolve("dev/themisdb/client/generated"))) {
      String name = CLASSES.relativize(file).toString().replace(".class", "");
      Class<?> type = Class.forName(name.replace(File.separatorChar, '.'));
      if (type.isRecord() && type.isAnnotationPresent(JsonIgnoreProperties.class)) {
        Object model = example(type, 0);
        assertEquals(model, Json.decodeModel(Json.encodeModel(model), type));
        models++;
      }
    }
    assertTrue(models > 100);
  }

  private static List<Path> classFiles(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(".class")).toList();
    }
  }

  /** The members of a class as javap prints them. */
  private static Set<String> members(Class<?> type) {
    Set<String> found = new HashSet<>();
    for (Field field : type.getFields()) {
      found.add(field.getName() + ":" + field.getType().descriptorString());
    }
    for (Method method : type.getMethods()) {
      MethodType signature =
          MethodType.methodType(method.getReturnType(), method.getParameterTypes());
      found.add(method.getName() + ":" + signature.descriptorString());
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      MethodType signature = MethodType.methodType(void.class, constructor.getParameterTypes());
      found.add("\"<init>\":" + signature.descriptorString());
    }
    return found;
  }

  /** A value with all of its members set. */
  private static Object example(Type type, int depth) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      if (arguments.length == 2) {
        return Map.of("name", example(arguments[1], depth + 1));
      }
      return depth > 5 ? List.of() : List.of(example(arguments[0], depth + 1));
    }
    Class<?> plain = MethodType.methodType((Class<?>) type).wrap().returnType();
    if (JsonNode.class.isAssignableFrom(plain)) {
      return Json.object().put("n", 1.5);
    }
    if (!plain.isRecord()) {
      return plain.isEnum() ? plain.getEnumConstants()[0] : SCALARS.get(plain);
    }
    List<Class<?>> types = new ArrayList<>();
    List<Object> values = new ArrayList<>();
    for (RecordComponent component : plain.getRecordComponents()) {
      types.add(component.getType());
      // An item of a batch has either a result or an error.
      boolean isLeftOut =
          component.getName().equals("error") && plain.getSimpleName().startsWith("Batch");
      values.add(isLeftOut ? null : example(component.getGenericType(), depth + 1));
    }
    return plain.getConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
  }
}
