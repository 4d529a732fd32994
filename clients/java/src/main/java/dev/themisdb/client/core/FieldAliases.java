package dev.themisdb.client.core;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import dev.themisdb.client.errors.ConfigurationException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Translates the Java names of a handle's fields to the names that Jackson stores them under.
 * Stored names, and names that the type does not declare, stay as they are. Thread-safe.
 */
final class FieldAliases {

  private record Property(String name, String stored, JavaType type) {}

  /** A stored name or path, and the types that its value may have. */
  private record Target(String stored, List<JavaType> types) {}

  private final ObjectMapper mapper;
  private final Map<JavaType, List<Property>> properties = new ConcurrentHashMap<>();

  FieldAliases(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** Translates paths, each with an optional minus sign. */
  List<String> paths(Type type, Collection<?> paths) {
    List<String> stored = new ArrayList<>();
    for (Object each : paths) {
      if (!(each instanceof CharSequence)) {
        throw new ConfigurationException("a path must be a string, got " + each);
      }
      String sign = each.toString().startsWith("-") ? "-" : "";
      stored.add(sign + path(root(type), each.toString().substring(sign.length())).stored);
    }
    return stored;
  }

  /** Translates a filter, or another map by path. */
  Map<?, ?> byPath(Type type, Map<?, ?> values) {
    return members(root(type), values, true);
  }

  /** Translates a merge patch. */
  Map<?, ?> patch(Type type, Map<?, ?> changes) {
    return members(root(type), changes, false);
  }

  /** Translates update operators. */
  Map<String, ?> changes(Type type, Map<String, ?> operators) {
    Map<String, @Nullable Object> stored = new LinkedHashMap<>();
    operators.forEach(
        (operator, operand) ->
            stored.put(
                operator,
                operand instanceof Collection<?> paths
                    ? paths(type, paths)
                    : value(root(type), operand, true)));
    return stored;
  }

  private List<JavaType> root(Type type) {
    return recordsIn(mapper.constructType(type));
  }

  /** A path looks through arrays and optionals, and finds no aliases in a tree or a JDK class. */
  private static List<JavaType> recordsIn(JavaType type) {
    if (type.isMapLikeType()) {
      return List.of(type);
    }
    if (type.getContentType() != null) {
      return recordsIn(type.getContentType());
    }
    boolean isOpaque =
        type.isPrimitive()
            || type.getRawClass().getName().startsWith("java.")
            || Json.isTree(type.getRawClass());
    return isOpaque ? List.of() : List.of(type);
  }

  private @Nullable Object value(List<JavaType> types, @Nullable Object value, boolean hasPaths) {
    if (!types.isEmpty() && value instanceof Collection<?> elements) {
      return elements.stream().map(element -> value(types, element, hasPaths)).toList();
    }
    return value instanceof Map<?, ?> map ? members(types, map, hasPaths) : value;
  }

  private Map<?, ?> members(List<JavaType> types, Map<?, ?> members, boolean hasPaths) {
    if (types.isEmpty() || !members.keySet().stream().allMatch(String.class::isInstance)) {
      return members;
    }
    Map<String, @Nullable Object> stored = new LinkedHashMap<>();
    for (Map.Entry<?, ?> member : members.entrySet()) {
      String name = (String) member.getKey();
      boolean isOperator = name.startsWith("$");
      Target target = new Target(name, types);
      if (!isOperator) {
        target = hasPaths || name.contains(".") ? path(types, name) : member(types, name);
      }
      if (stored.containsKey(target.stored)) {
        throw new ConfigurationException(
            "'" + target.stored + "' is given both by its Java name and by its stored name");
      }
      stored.put(target.stored, value(target.types, member.getValue(), isOperator));
    }
    return stored;
  }

  private Target path(List<JavaType> root, String path) {
    StringJoiner stored = new StringJoiner(".");
    List<JavaType> types = root;
    for (String name : path.split("\\.", -1)) {
      Target step = member(types, name);
      if (step.stored.contains(".")) {
        throw new ConfigurationException(
            "'"
                + name
                + "' is stored as '"
                + step.stored
                + "', which no path can address: use AQL");
      }
      stored.add(step.stored);
      types = step.types;
    }
    return new Target(stored.toString(), types);
  }

  private Target member(List<JavaType> types, String name) {
    List<Property> all = new ArrayList<>();
    for (JavaType type : types) {
      all.addAll(
          type.isMapLikeType()
              ? List.of(new Property(name, name, type.getContentType()))
              : properties.computeIfAbsent(type, this::introspect));
    }
    boolean isStored = all.stream().anyMatch(each -> each.stored.equals(name));
    all.removeIf(each -> !name.equals(isStored ? each.stored : each.name));
    if (all.isEmpty()) {
      boolean isPosition = name.chars().allMatch(Character::isDigit);
      return new Target(name, isPosition ? types : List.of());
    }
    List<String> names = all.stream().map(Property::stored).distinct().toList();
    if (names.size() > 1) {
      throw new ConfigurationException(
          "'" + name + "' is stored as one of " + names + ": use one of these names");
    }
    return new Target(
        names.get(0),
        all.stream().flatMap(each -> recordsIn(each.type).stream()).distinct().toList());
  }

  private List<Property> introspect(JavaType type) {
    SerializationConfig config = mapper.getSerializationConfig();
    AnnotatedClass base = config.introspectClassAnnotations(type).getClassInfo();
    List<Property> found = new ArrayList<>();
    for (NamedType subtype :
        mapper.getSubtypeResolver().collectAndResolveSubtypesByClass(config, base)) {
      JavaType bean =
          type.hasRawClass(subtype.getType()) ? type : mapper.constructType(subtype.getType());
      for (BeanPropertyDefinition each : config.introspect(bean).findProperties()) {
        found.add(new Property(each.getInternalName(), each.getName(), each.getPrimaryType()));
      }
    }
    return found;
  }
}
