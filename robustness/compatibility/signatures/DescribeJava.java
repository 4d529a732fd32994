import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the signatures that a module exports, given its folder of classes on the class path. */
class DescribeJava {

  record Symbol(Map<String, Symbol> members, boolean required) {
    Symbol(boolean required) {
      this(new TreeMap<>(), required);
    }

    void add(String name) {
      members.put(name, new Symbol(false));
    }
  }

  public static void main(String[] arguments) throws IOException {
    Path classes = Path.of(arguments[0]);
    ModuleDescriptor module;
    try (var file = Files.newInputStream(classes.resolve("module-info.class"))) {
      module = ModuleDescriptor.read(file);
    }
    Symbol found = new Symbol(false);
    for (ModuleDescriptor.Exports exports : module.exports()) {
      Path folder = classes.resolve(exports.source().replace('.', '/'));
      for (Class<?> each : classesOf(folder, exports.source())) {
        found.members().put(plain(each.getName()), describe(each));
      }
    }
    new ObjectMapper().writeValue(System.out, found);
  }

  private static List<Class<?>> classesOf(Path folder, String source) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".class") && !name.startsWith("package-info"))
          .map(name -> load(source + "." + name.substring(0, name.length() - ".class".length())))
          .filter(DescribeJava::isReachable)
          .collect(Collectors.toList());
    }
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName(name, false, DescribeJava.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean isReachable(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return isOpen(type.getModifiers()) && (outer == null || isReachable(outer));
  }

  private static boolean isOpen(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static Symbol describe(Class<?> type) {
    Symbol found = new Symbol(false);
    for (Class<?> above = type; above != null; above = above.getSuperclass()) {
      Stream.concat(Stream.of(above), Arrays.stream(above.getInterfaces()))
          .filter(each -> each != type && each != Object.class && isOpen(each.getModifiers()))
          .forEach(each -> found.add("is a " + plain(each.getName())));
    }
    for (Constructor<?> each : type.getDeclaredConstructors()) {
      if (isOffered(each)) {
        found.add(parameters(each.getParameterTypes()));
      }
    }
    for (Class<?> from = type; from != null; from = from.getSuperclass()) {
      for (Method each : from.getDeclaredMethods()) {
        if (isOffered(each)) {
          String result = plain(each.getGenericReturnType().getTypeName());
          String kind = Modifier.isStatic(each.getModifiers()) ? "static " : "";
          String called = kind + each.getName() + parameters(each.getParameterTypes());
          // A program that implements the interface has to supply the method.
          boolean required =
              type.isInterface() && !type.isSealed() && Modifier.isAbstract(each.getModifiers());
          found.members().put(called + ": " + result, new Symbol(required));
        }
      }
      for (Field each : from.getDeclaredFields()) {
        if (isOffered(each)) {
          found.add(each.getName() + ": " + plain(each.getGenericType().getTypeName()));
        }
      }
    }
    return found;
  }

  private static boolean isOffered(Member member) {
    String owner = Objects.requireNonNull(member.getDeclaringClass().getPackageName());
    return isOpen(member.getModifiers())
        && !member.isSynthetic()
        && !Set.of("equals", "hashCode", "toString").contains(member.getName())
        && owner.startsWith("dev.themisdb.");
  }

  /** Formats erased parameter types, as the JVM links them. */
  private static String parameters(Class<?>[] types) {
    return Arrays.stream(types)
        .map(type -> plain(type.getTypeName()))
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private static String plain(String name) {
    return name.replaceAll(
        "\\b(?:dev\\.themisdb\\.client|java\\.(?:lang|util|time))\\.(?=[A-Z])", "");
  }
}
