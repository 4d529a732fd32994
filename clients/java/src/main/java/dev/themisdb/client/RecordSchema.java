package dev.themisdb.client;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.core.SchemaBuilder;
import dev.themisdb.client.core.ValueEncoding;
import java.lang.reflect.Type;

/**
 * Derives a JSON Schema for {@link ThemisClient#setSchema} from a record or another class. That
 * method also takes the class itself.
 *
 * <pre>{@code
 * record Product(String sku, double price, @Nullable String note) {}
 * ObjectNode schema = RecordSchema.of(Product.class).put("additionalProperties", false);
 * }</pre>
 *
 * <p>The schema describes what the mapper writes. A field is required unless it is
 * {@code @Nullable}, an {@code Optional}, or may be omitted by {@code @JsonInclude}. Top-level
 * times and decimals get their SQL types. Values with custom serialization are unconstrained.
 */
public final class RecordSchema {

  private RecordSchema() {}

  /**
   * Describes a class.
   *
   * @param type the document type
   * @return a JSON Schema
   */
  public static ObjectNode of(Class<?> type) {
    return SchemaBuilder.forCollection(ValueEncoding.mapper(null), type);
  }

  /**
   * Describes a generic class, such as {@code Box<Line>}.
   *
   * @param type the document type
   * @return a JSON Schema
   */
  public static ObjectNode of(TypeReference<?> type) {
    return SchemaBuilder.forCollection(ValueEncoding.mapper(null), type.getType());
  }

  /**
   * Describes a class as a custom mapper writes it.
   *
   * @param type the document type
   * @param mapper the mapper that the client uses
   * @return a JSON Schema
   */
  public static ObjectNode of(Type type, ObjectMapper mapper) {
    return SchemaBuilder.forCollection(ValueEncoding.mapper(mapper), type);
  }
}
