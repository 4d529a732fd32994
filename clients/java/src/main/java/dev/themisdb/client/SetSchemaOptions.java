// Generated from spec/ by `python -m tools.codegen`: do not edit.

package dev.themisdb.client;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.themisdb.client.generated.CollectionSchema;
import dev.themisdb.client.generated.ForeignKey;
import dev.themisdb.client.generated.ForeignKeyDefinition;
import dev.themisdb.client.generated.OnDelete;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Optional arguments of {@link ThemisClient#setSchema}. Unset options keep their current value or
 * the server's default.
 *
 * <p>Immutable; created with {@link #builder}.
 */
public final class SetSchemaOptions {

  /** No option is set. */
  public static final SetSchemaOptions DEFAULT = builder().build();

  private final @Nullable List<String> primaryKey;
  private final @Nullable ObjectNode checks;
  private final @Nullable ObjectNode generated;
  private final @Nullable List<ForeignKeyDefinition> foreignKeys;
  private final @Nullable Boolean primaryKeyIndex;

  private SetSchemaOptions(Builder builder) {
    primaryKey = builder.primaryKey;
    checks = builder.checks;
    generated = builder.generated;
    foreignKeys = builder.foreignKeys;
    primaryKeyIndex = builder.primaryKeyIndex;
  }

  /**
   * Creates a builder with no option set.
   *
   * @return a builder
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Creates a builder with the settings that were read.
   *
   * @param current what was read
   * @return a builder
   */
  public static Builder builder(CollectionSchema current) {
    Builder builder = new Builder();
    builder.primaryKey = current.primaryKey();
    builder.primaryKeyIndex = current.primaryKeyIndex();
    builder.checks = current.checks();
    builder.generated = current.generated();
    List<ForeignKey> keys = current.foreignKeys();
    if (keys != null) {
      builder.foreignKeys =
          keys.stream()
              .map(
                  key ->
                      new ForeignKeyDefinition(
                          key.fields(),
                          key.references(),
                          key.referencedFields(),
                          OnDelete.of(key.onDelete()),
                          key.name(),
                          null))
              .toList();
    }
    return builder;
  }

  /**
   * The attributes that form a document's key, and are therefore unique together.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<String> primaryKey() {
    return primaryKey;
  }

  /**
   * Named AQL check constraints, in which NEW is the document: {@code {"positive": "NEW.price >
   * 0"}}.
   *
   * @return the value, or null if unset
   */
  public @Nullable ObjectNode checks() {
    return checks;
  }

  /**
   * Generators for missing attributes: {@code now}, {@code now_without_zone}, {@code now_sql} or
   * {@code today} for the time in UTC, {@code uuid} for a new uuid, or {@code sequence:NAME} for
   * the next number of a sequence. An attribute of the primary key takes its value from the key, if
   * that has one.
   *
   * @return the value, or null if unset
   */
  public @Nullable ObjectNode generated() {
    return generated;
  }

  /**
   * References to documents of the same namespace, which must exist.
   *
   * @return the value, or null if unset
   */
  public @Nullable List<ForeignKeyDefinition> foreignKeys() {
    return foreignKeys;
  }

  /**
   * Whether the primary key also serves ranges, order and prefixes. Unless another index begins
   * with it, the collection then has the index {@code _primary_key}, which is not listed. The
   * default is true, unless {@code primary_key} is omitted too.
   *
   * @return the value, or null if unset
   */
  public @Nullable Boolean primaryKeyIndex() {
    return primaryKeyIndex;
  }

  /** A builder for {@link SetSchemaOptions}. */
  public static final class Builder {

    private @Nullable List<String> primaryKey;
    private @Nullable ObjectNode checks;
    private @Nullable ObjectNode generated;
    private @Nullable List<ForeignKeyDefinition> foreignKeys;
    private @Nullable Boolean primaryKeyIndex;

    private Builder() {}

    /**
     * The attributes that form a document's key, and are therefore unique together.
     *
     * @param primaryKey the value
     * @return this builder
     */
    public Builder primaryKey(List<String> primaryKey) {
      this.primaryKey = List.copyOf(primaryKey);
      return this;
    }

    /**
     * Named AQL check constraints, in which NEW is the document: {@code {"positive": "NEW.price >
     * 0"}}.
     *
     * @param checks the value
     * @return this builder
     */
    public Builder checks(ObjectNode checks) {
      this.checks = checks;
      return this;
    }

    /**
     * Generators for missing attributes: {@code now}, {@code now_without_zone}, {@code now_sql} or
     * {@code today} for the time in UTC, {@code uuid} for a new uuid, or {@code sequence:NAME} for
     * the next number of a sequence. An attribute of the primary key takes its value from the key,
     * if that has one.
     *
     * @param generated the value
     * @return this builder
     */
    public Builder generated(ObjectNode generated) {
      this.generated = generated;
      return this;
    }

    /**
     * Adds one generated attribute.
     *
     * @param attribute its stored name
     * @param generator such as {@code now}, {@code uuid} or {@code sequence:ticket}
     * @return this builder
     */
    public Builder generated(String attribute, String generator) {
      ObjectNode all = JsonNodeFactory.instance.objectNode();
      if (generated != null) {
        all.setAll(generated);
      }
      return generated(all.put(attribute, generator));
    }

    /**
     * References to documents of the same namespace, which must exist.
     *
     * @param foreignKeys the value
     * @return this builder
     */
    public Builder foreignKeys(List<ForeignKeyDefinition> foreignKeys) {
      this.foreignKeys = List.copyOf(foreignKeys);
      return this;
    }

    /**
     * Whether the primary key also serves ranges, order and prefixes. Unless another index begins
     * with it, the collection then has the index {@code _primary_key}, which is not listed. The
     * default is true, unless {@code primary_key} is omitted too.
     *
     * @param primaryKeyIndex the value
     * @return this builder
     */
    public Builder primaryKeyIndex(boolean primaryKeyIndex) {
      this.primaryKeyIndex = primaryKeyIndex;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     */
    public SetSchemaOptions build() {
      return new SetSchemaOptions(this);
    }
  }
}
