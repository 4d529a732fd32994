package dev.themisdb.client.core;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import dev.themisdb.client.errors.EncodingException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Refuses the row of a query that lacks a column, which would be read as zero or null. Thread-safe.
 */
final class RowColumns {

  private record Column(
      String name, List<String> aliases, boolean isPrimitive, boolean ignoresCase) {

    boolean isIn(JsonNode row) {
      if (row.has(name)) {
        return true;
      }
      for (Map.Entry<String, JsonNode> given : Json.members(row)) {
        if (aliases.contains(given.getKey())
            || (ignoresCase && name.equalsIgnoreCase(given.getKey()))) {
          return true;
        }
      }
      return false;
    }
  }

  private final Json json;
  private final ObjectMapper mapper;
  private final Map<Type, List<Column>> byType = new ConcurrentHashMap<>();

  RowColumns(Json json, ObjectMapper mapper) {
    this.json = json;
    this.mapper = mapper;
  }

  /** Checks a row. AQL has no fixed columns, so there only primitives need theirs. */
  void check(JsonNode row, TypeReference<?> type, boolean isSql) {
    for (Column column : byType.computeIfAbsent(type.getType(), this::introspect)) {
      if ((!isSql && !column.isPrimitive) || column.isIn(row)) {
        continue;
      }
      DocumentSchema declared = json.declared(type);
      if (!declared.isNullable(column.name)
          && !declared.hasOwnDefault(column.name, column.isPrimitive)) {
        List<String> names = new ArrayList<>();
        row.fieldNames().forEachRemaining(names::add);
        String key = row.path("_key").textValue();
        throw new EncodingException(
            (key == null ? "a row" : "the row '" + key + "'")
                + " cannot be read as "
                + type.getType().getTypeName()
                + ": it has no column '"
                + column.name
                + "', only "
                + names
                + "; name a column so, or make the field an Optional",
            key,
            column.name);
      }
    }
  }

  private List<Column> introspect(Type type) {
    DeserializationConfig config = mapper.getDeserializationConfig();
    JsonDeserializer<?> reader;
    try {
      reader =
          ((DefaultDeserializationContext) mapper.getDeserializationContext())
              .createDummyInstance(config)
              .findRootValueDeserializer(mapper.constructType(type));
    } catch (JsonMappingException e) {
      throw new EncodingException(
          type.getTypeName() + " cannot be read: " + e.getOriginalMessage(), e);
    }
    List<Column> columns = new ArrayList<>();
    if (reader instanceof BeanDeserializerBase bean
        && !bean.getValueInstantiator().canCreateUsingDelegate()) {
      bean.properties()
          .forEachRemaining(
              property -> {
                if (!TypedDecoder.DERIVED_FIELDS.contains(property.getName())
                    && property.getInjectableValueId() == null
                    && property.getAnnotation(JsonUnwrapped.class) == null) {
                  List<String> aliases =
                      property.findAliases(config).stream()
                          .map(PropertyName::getSimpleName)
                          .toList();
                  columns.add(
                      new Column(
                          property.getName(),
                          aliases,
                          property.getType().isPrimitive(),
                          bean.isCaseInsensitive()));
                }
              });
    }
    return columns;
  }
}
