package dev.themisdb.client.core;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.PrimitiveArrayDeserializers;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.themisdb.client.Urn;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.time.MonthDay;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Configures the mapper that is used unless the application supplies its own. */
final class DefaultMapper {

  // The types of java.time that the value encoding leaves to Jackson, written as ISO 8601 text.
  private static final List<Class<?>> TEMPORAL_TYPES = List.of(YearMonth.class, MonthDay.class);

  private DefaultMapper() {}

  /** Returns a mapper that supports URNs, {@code java.time} and {@code Optional}. */
  static ObjectMapper create() {
    SimpleModule module = new SimpleModule("themis");
    module.addSerializer(Urn.class, ToStringSerializer.instance);
    module.setDeserializers(deserializers());
    module.setDeserializerModifier(new DeserializerModifier());
    JsonMapper.Builder builder =
        JsonMapper.builder()
            .addModule(module)
            .addModule(new JavaTimeModule())
            .addModule(new Jdk8Module())
            .accessorNaming(new RecordAccessors())
            .nodeFactory(new JsonNodeFactory(/* bigDecimalExact= */ true))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // Preserve the stored offset.
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    JsonFormat.Value text = JsonFormat.Value.forShape(JsonFormat.Shape.STRING);
    TEMPORAL_TYPES.forEach(type -> builder.withConfigOverride(type, each -> each.setFormat(text)));
    return builder.build();
  }

  private static SimpleDeserializers deserializers() {
    Map<Class<?>, JsonDeserializer<?>> byType = new HashMap<>();
    byType.put(Urn.class, new UrnDeserializer());
    byType.put(
        byte[].class, new BytesDeserializer(PrimitiveArrayDeserializers.forType(byte.class)));
    for (Class<?> element :
        List.of(boolean.class, short.class, int.class, long.class, float.class, double.class)) {
      Class<?> array = element.arrayType();
      byType.put(
          array,
          new LosslessDeserializer.OfArray(array, PrimitiveArrayDeserializers.forType(element)));
    }
    return new SimpleDeserializers(byType);
  }

  private static final class UrnDeserializer extends JsonDeserializer<Urn> {
    @Override
    public Urn deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      return Urn.parse(context.readValue(parser, String.class));
    }
  }

  /** Also accepts the JSON form of a Node.js Buffer, which stored documents may have. */
  private static final class BytesDeserializer extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    BytesDeserializer(JsonDeserializer<?> delegate) {
      super(delegate);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
      return new BytesDeserializer(delegate);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (!parser.hasToken(JsonToken.START_OBJECT)) {
        return super.deserialize(parser, context);
      }
      JsonNode buffer = context.readTree(parser);
      if (!buffer.path("type").asText().equals("Buffer") || !buffer.path("data").isArray()) {
        throw MismatchedInputException.from(parser, byte[].class, "expected bytes");
      }
      return context.readTreeAsValue(buffer.get("data"), byte[].class);
    }
  }

  private static final class DeserializerModifier extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
      return LosslessDeserializer.wrap(bean.getBeanClass(), deserializer);
    }

    // Jackson would otherwise add stored elements to the result of a record's derived getter.
    @Override
    public List<BeanPropertyDefinition> updateProperties(
        DeserializationConfig config,
        BeanDescription bean,
        List<BeanPropertyDefinition> properties) {
      if (bean.getBeanClass().isRecord()) {
        properties.removeIf(property -> !property.couldDeserialize());
      }
      return properties;
    }
  }

  /** Keeps a method such as {@code isDone()} from being stored in place of the component done. */
  private static final class RecordAccessors extends DefaultAccessorNamingStrategy.Provider {
    private static final long serialVersionUID = 1L;

    @Override
    public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
      List<String> components =
          Arrays.stream(type.getRawType().getRecordComponents())
              .map(RecordComponent::getName)
              .toList();
      return new DefaultAccessorNamingStrategy.RecordNaming(config, type) {
        @Override
        public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
          return unlessShadowing(name, super.findNameForIsGetter(method, name));
        }

        @Override
        public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
          return unlessShadowing(name, super.findNameForRegularGetter(method, name));
        }

        private @Nullable String unlessShadowing(String method, @Nullable String property) {
          return !method.equals(property) && components.contains(property) ? null : property;
        }
      };
    }
  }
}
