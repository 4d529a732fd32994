package dev.themisdb.adapter;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The models of the feature "typed", and their JSON in commands and replies. */
final class Models {

  enum Status {
    OPEN,
    CLOSED
  }

  record Summary(
      String _key,
      @JsonProperty(required = true) String title,
      @JsonProperty(required = true) long credits) {}

  /** In the rows of a query, a primitive needs no annotation to be required. */
  record SummaryRow(String _key, String title, long credits) {}

  record Ticket(
      String _key,
      String title,
      Status status,
      Integer credits,
      double hours,
      String note,
      List<String> tags,
      List<Line> lines,
      @Nullable Long number,
      @Nullable BigDecimal price,
      @Nullable Instant opened,
      @Nullable Address address) {
    Ticket {
      Objects.requireNonNull(title);
      status = Objects.requireNonNullElse(status, Status.OPEN);
      credits = Objects.requireNonNullElse(credits, 100);
      note = Objects.requireNonNullElse(note, "");
      tags = Objects.requireNonNullElse(tags, List.of());
      lines = Objects.requireNonNullElse(lines, List.of());
    }
  }

  /** A class, whose default is an initializer. */
  static final class Address {
    public final String city;
    public int floor = 1;

    @JsonCreator
    Address(@JsonProperty(value = "city", required = true) String city) {
      this.city = city;
    }
  }

  record Line(@JsonProperty(required = true) String sku, Integer n) {
    Line {
      n = Objects.requireNonNullElse(n, 1);
    }
  }

  private static final DateTimeFormatter MILLIS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);
  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL)
          .registerModule(new JavaTimeModule())
          .registerModule(
              new SimpleModule()
                  .addSerializer(BigDecimal.class, ToStringSerializer.instance)
                  .addSerializer(
                      Instant.class,
                      new JsonSerializer<>() {
                        @Override
                        public void serialize(
                            Instant time, JsonGenerator out, SerializerProvider provider)
                            throws IOException {
                          out.writeString(MILLIS.format(time));
                        }
                      }));

  private Models() {}

  /** Returns the class of a model, or that of untyped documents for null. */
  static Class<?> named(String model) {
    return model == null ? JsonNode.class : model.equals("ticket") ? Ticket.class : Summary.class;
  }

  static Object build(JsonNode data, Class<?> type) {
    return type == JsonNode.class ? data : MAPPER.convertValue(data, type);
  }

  static JsonNode json(Object value) {
    return value == null
        ? NullNode.instance
        : value instanceof JsonNode tree ? tree : MAPPER.valueToTree(value);
  }
}
