package dev.themisdb.client.core;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Teaches Jackson 2 the trees of Jackson 3, which it would take for beans. Jackson 3 is called by
 * reflection, because it is no dependency.
 */
final class Jackson3Trees {

  private static final @Nullable Jackson3Trees INSTANCE = load();

  private final Class<?> nodeType;
  private final Object mapper;
  private final Method convertValue;

  private Jackson3Trees() throws ReflectiveOperationException {
    nodeType = Class.forName("tools.jackson.databind.JsonNode");
    mapper = Class.forName("tools.jackson.databind.ObjectMapper").getConstructor().newInstance();
    convertValue = mapper.getClass().getMethod("convertValue", Object.class, Class.class);
  }

  private static @Nullable Jackson3Trees load() {
    try {
      return new Jackson3Trees();
    } catch (ReflectiveOperationException | LinkageError absent) {
      return null; // without a working Jackson 3, the application has no such trees
    }
  }

  /** Returns a mapper that handles the trees; the same one if the application has no Jackson 3. */
  static ObjectMapper addTo(ObjectMapper original) {
    if (INSTANCE == null) {
      return original;
    }
    try {
      return original.copy().registerModule(INSTANCE.module());
    } catch (IllegalStateException subclassWithoutCopy) {
      return original.registerModule(INSTANCE.module());
    }
  }

  static boolean isTree(Class<?> type) {
    return INSTANCE != null && INSTANCE.nodeType.isAssignableFrom(type);
  }

  /** Converts a tree to maps, lists and scalars, and returns any other value unchanged. */
  private static @Nullable Object unwrap(@Nullable Object value) {
    return INSTANCE != null && INSTANCE.nodeType.isInstance(value)
        ? INSTANCE.convert(value, Object.class)
        : value;
  }

  private Object convert(@Nullable Object value, Class<?> type) {
    try {
      return convertValue.invoke(mapper, value, type);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("Jackson 3 cannot convert the value", e);
    }
  }

  private SimpleModule module() {
    SimpleModule module =
        new SimpleModule("themis-jackson3") {
          private static final long serialVersionUID = 1L;

          @Override
          public void setupModule(SetupContext context) {
            super.setupModule(context);
            context.addDeserializers(new TreeDeserializers());
          }
        };
    return module.addSerializer(nodeType, new TreeSerializer());
  }

  private static final class TreeSerializer extends JsonSerializer<Object> {
    // Containers are written here, because the mapper may omit the nulls of a map.
    @Override
    public void serialize(Object tree, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      Object value = unwrap(tree);
      if (value instanceof Map<?, ?> members) {
        out.writeStartObject();
        for (Map.Entry<?, ?> member : members.entrySet()) {
          out.writeFieldName(String.valueOf(member.getKey()));
          serialize(member.getValue(), out, provider);
        }
        out.writeEndObject();
      } else if (value instanceof List<?> elements) {
        out.writeStartArray();
        for (Object element : elements) {
          serialize(element, out, provider);
        }
        out.writeEndArray();
      } else {
        provider.defaultSerializeValue(value, out);
      }
    }
  }

  private final class TreeDeserializers extends Deserializers.Base {
    @Override
    public @Nullable JsonDeserializer<?> findBeanDeserializer(
        JavaType type, DeserializationConfig config, BeanDescription bean) {
      return type.isTypeOrSubTypeOf(nodeType) ? new TreeDeserializer(type.getRawClass()) : null;
    }
  }

  private final class TreeDeserializer extends JsonDeserializer<Object> {
    private final Class<?> type;

    TreeDeserializer(Class<?> type) {
      this.type = type;
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      Object tree = convert(plain(context.readTree(parser)), nodeType);
      if (!type.isInstance(tree)) {
        throw MismatchedInputException.from(parser, type, "another kind of node");
      }
      return tree;
    }
  }

  private static @Nullable Object plain(JsonNode node) {
    if (node.isObject()) {
      Map<String, @Nullable Object> members = new LinkedHashMap<>();
      Json.members(node).forEach(member -> members.put(member.getKey(), plain(member.getValue())));
      return members;
    }
    if (node.isArray()) {
      List<@Nullable Object> elements = new ArrayList<>();
      node.forEach(element -> elements.add(plain(element)));
      return elements;
    }
    if (node.isBoolean()) {
      return node.booleanValue();
    }
    return node.isNumber() ? node.numberValue() : node.textValue();
  }
}
