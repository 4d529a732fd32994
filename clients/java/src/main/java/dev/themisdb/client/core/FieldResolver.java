package dev.themisdb.client.core;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.errors.EncodingException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the stored name and the codecs of a field by its Java name or stored name. Thread-safe. */
final class FieldResolver {

  private static final Set<String> SYSTEM_ATTRIBUTES =
      Set.of("_key", "_id", "_rev", "_from", "_to");

  /**
   * A stored name or path, with the codecs of all types that it may have; none if it is untyped.
   */
  record Field(String stored, List<FieldCodec> codecs) {}

  private record Property(String name, String stored, List<FieldCodec> codecs) {}

  /** The properties of a type and its subtypes. An open type may store others too. */
  private record Shape(List<Property> properties, boolean isOpen) {}

  private final ObjectMapper mapper;
  private final Map<JavaType, Shape> shapes = new ConcurrentHashMap<>();

  FieldResolver(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  Field root(Type type) {
    return new Field("", new FieldCodec(mapper, mapper.constructType(type), null).layers());
  }

  /** Resolves a dotted path. A name that a closed type lacks is an error. */
  Field path(Field parent, String path) {
    StringJoiner stored = new StringJoiner(".");
    Field step = parent;
    for (String name : path.split("\\.", -1)) {
      step = member(step, name);
      if (step.stored.contains(".")) {
        throw new ConfigurationException(
            "'"
                + name
                + "' is stored as '"
                + step.stored
                + "', which no path can address: use AQL");
      }
      stored.add(step.stored);
    }
    return new Field(stored.toString(), step.codecs);
  }

  Field member(Field parent, String name) {
    List<Property> all = new ArrayList<>();
    boolean isOpen =
        parent.codecs.isEmpty() || (parent.stored.isEmpty() && SYSTEM_ATTRIBUTES.contains(name));
    for (FieldCodec codec : parent.codecs) {
      if (codec.type.isMapLikeType()) {
        all.add(
            new Property(
                name,
                name,
                codec.type.getContentType().isJavaLangObject()
                    ? List.of()
                    : codec.entry(name).layers()));
      } else if (codec.isOpaque()) {
        isOpen = true;
      } else if (codec.type.getContentType() == null) {
        Shape shape = shapes.computeIfAbsent(codec.type, this::introspect);
        all.addAll(shape.properties);
        isOpen |= shape.isOpen;
      }
    }
    boolean isStored = all.stream().anyMatch(each -> each.stored.equals(name));
    List<Property> found =
        all.stream().filter(each -> name.equals(isStored ? each.stored : each.name)).toList();
    if (found.isEmpty()) {
      if (name.chars().allMatch(Character::isDigit)
          && parent.codecs.stream().anyMatch(codec -> codec.type.isContainerType())) {
        return new Field(name, parent.codecs);
      }
      if (!isOpen) {
        String owner =
            parent.codecs.get(parent.codecs.size() - 1).type.getRawClass().getSimpleName();
        throw new ConfigurationException(
            owner
                + " has no field '"
                + name
                + "': use one of "
                + all.stream().map(Property::name).distinct().toList()
                + ", or an untyped collection");
      }
      return new Field(name, List.of());
    }
    List<String> names = found.stream().map(Property::stored).distinct().toList();
    if (names.size() > 1) {
      throw new ConfigurationException(
          "'" + name + "' is stored as one of " + names + ": use one of these names");
    }
    return new Field(names.get(0), found.stream().flatMap(each -> each.codecs.stream()).toList());
  }

  private Shape introspect(JavaType type) {
    if (type.isJavaLangObject() || Json.isTree(type.getRawClass())) {
      return new Shape(List.of(), true);
    }
    if (type.isPrimitive() || type.getRawClass().getName().startsWith("java.")) {
      return new Shape(List.of(), false);
    }
    SerializationConfig config = mapper.getSerializationConfig();
    AnnotatedClass base = config.introspectClassAnnotations(type).getClassInfo();
    Collection<NamedType> subtypes =
        mapper.getSubtypeResolver().collectAndResolveSubtypesByClass(config, base);
    List<Property> found = new ArrayList<>();
    boolean isOpen = type.isAbstract() && subtypes.size() == 1;
    try {
      for (NamedType subtype : subtypes) {
        isOpen |=
            addProperties(
                type.hasRawClass(subtype.getType())
                    ? type
                    : mapper.constructType(subtype.getType()),
                found);
      }
    } catch (JsonMappingException e) {
      throw new EncodingException(
          type.toCanonical() + " cannot be encoded: " + e.getOriginalMessage(), e);
    }
    return new Shape(found, isOpen);
  }

  /** Adds the properties of one class, and returns whether it is open. */
  private boolean addProperties(JavaType type, List<Property> found) throws JsonMappingException {
    SerializerProvider provider = mapper.getSerializerProviderInstance();
    JsonSerializer<Object> serializer = provider.findValueSerializer(type, null);
    Map<String, BeanPropertyWriter> writers = new HashMap<>();
    serializer
        .properties()
        .forEachRemaining(
            each -> {
              if (each instanceof BeanPropertyWriter writer) {
                writers.put(writer.getName(), writer);
              }
            });
    BeanDescription bean = mapper.getSerializationConfig().introspect(type);
    boolean isOpen =
        bean.findAnyGetter() != null
            || !(serializer instanceof BeanSerializerBase || type.isAbstract());
    for (BeanPropertyDefinition each : bean.findProperties()) {
      BeanPropertyWriter writer = writers.get(each.getName());
      JsonUnwrapped unwrapped = writer == null ? null : writer.getAnnotation(JsonUnwrapped.class);
      if (unwrapped == null || !unwrapped.enabled()) {
        found.add(
            new Property(
                each.getInternalName(),
                each.getName(),
                new FieldCodec(mapper, each.getPrimaryType(), writer).layers()));
        continue;
      }
      Shape inner = introspect(each.getPrimaryType());
      isOpen |= inner.isOpen;
      for (Property property : inner.properties) {
        String stored = unwrapped.prefix() + property.stored + unwrapped.suffix();
        found.add(new Property(stored, stored, property.codecs));
      }
    }
    TypeSerializer types = provider.findTypeSerializer(type);
    if (types == null) {
      return isOpen;
    }
    String discriminator = types.getPropertyName();
    if (discriminator != null) {
      found.add(new Property(discriminator, discriminator, List.of()));
    }
    return isOpen || discriminator == null;
  }
}
