"""Emits the immutable, builder-made option classes of generated Java methods.

Adding an option therefore keeps source and binary compatibility.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from tools.codegen.java_text import component_name, javadoc

__all__ = ["Option", "emit_options"]

_BOXED: Final = {"int": "Integer", "long": "Long", "double": "Double", "boolean": "Boolean"}
# A number, and no Duration.
_NUMBERS: Final = {"cache_max_age_s": "cacheMaxAgeSeconds"}
# Every object has a method of that name.
_RENAMED: Final = {"wait": "waitUntilReady"}
_UNITS: Final = {"_ms": "millis", "_s": "seconds"}
# Setters that can start from what a getter has returned: its type, and the statements that copy it.
_COPIES: Final = {
    "SetSchemaOptions": (
        "CollectionSchema",
        """\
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
    }""",
    ),
    "SetQuotaOptions": (
        "QuotaLimits",
        """\
    builder.storedBytes = current.storedBytes();
    builder.collections = current.collections();
    Integer rate = current.requestsPerS();
    builder.requestsPer = rate == null ? null : Duration.ofSeconds(rate);
    builder.concurrentQueries = current.concurrentQueries();""",
    ),
}
# Further setters of an option, for the form in which programs usually have its value.
_SHORTHANDS: Final = {
    ("SetRoleOptions", "collections"): """

    /**
     * Adds the policy of one collection.
     *
     * @param name the collection's name
     * @param policy what the role may do there
     * @return this builder
     */
    public Builder collection(String name, Policy policy) {
      return collections(policy.addedTo(collections, name));
    }""",
    ("SetSchemaOptions", "generated"): """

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
    }""",
    ("SearchOptions", "fields"): """

    /**
     * The paths to search, with equal weights.
     *
     * @param fields the value
     * @return this builder
     */
    public Builder fields(List<String> fields) {
      Map<String, Integer> weights = new LinkedHashMap<>();
      fields.forEach(path -> weights.put(path, 1));
      return fields(weights);
    }""",
    ("SearchOptions", "vector"): """

    /**
     * A vector to rank by similarity as well.
     *
     * @param vector the value
     * @return this builder
     */
    public Builder vector(float[] vector) {
      return vector(RequestBuilder.numbers(vector));
    }""",
}


@dataclass(frozen=True, slots=True)
class Option:
    """What a caller gives: `wire` is the API's name for it, `kind` the type in Java of what is sent."""

    wire: str
    kind: str
    description: str
    required: bool

    @property
    def _unit(self) -> str:
        """How its name says that it is a time, if it is one."""
        is_number = self.kind in ("int", "long") and self.wire not in _NUMBERS
        return next((unit for unit in _UNITS if is_number and self.wire.endswith(unit)), "")

    @property
    def name(self) -> str:
        """Its name in Java."""
        known = _NUMBERS.get(self.wire) or _RENAMED.get(self.wire)
        return known or component_name(self.wire.removesuffix(self._unit), "an argument")

    @property
    def type(self) -> str:
        """Its type, where it is given."""
        return "Duration" if self._unit else self.kind

    @property
    def boxed(self) -> str:
        """Its type, where it may be null."""
        return _BOXED.get(self.type, self.type)

    @property
    def parameter(self) -> str:
        """As a parameter of a method. A switch that may be left out is off."""
        is_plain = self.required or self.type == "boolean"
        return f"{self.type} {self.name}" if is_plain else f"@Nullable {self.boxed} {self.name}"

    @property
    def absent(self) -> str:
        """What stands for it in a call where its caller said nothing."""
        return "false" if self.type == "boolean" else "null"

    @property
    def about(self) -> str:
        """What is said of it, as the end of a line."""
        text = self.description.strip().rstrip(".")
        text = text[0].lower() + text[1:] if text[:2].istitle() else text
        return text if self.required or self.type == "boolean" else f"{text}; may be null"

    def sent(self, holder: str | None = None) -> str:
        """The expression for what is sent: of a parameter, or of what the options value `holder` has."""
        value = f"{holder}.{self.name}()" if holder else self.name
        if self._unit:
            return f"RequestBuilder.{_UNITS[self._unit]}({value})"
        return f"{value} ? true : null" if self.type == "boolean" and not self.required and not holder else value


def emit_options(name: str, options: Sequence[Option], methods: Sequence[str]) -> str:
    """Return the class that holds options of these methods, without package and imports."""
    of = " and ".join(f"`ThemisClient#{method}`" for method in methods)
    about = f"Optional arguments of {of}. Unset options keep their current value or the server's default."
    fields = "\n".join(f"  private final @Nullable {each.boxed} {each.name};" for each in options)
    taken = "\n".join(f"    {each.name} = builder.{each.name};" for each in options)
    made = "\n".join(f"    private @Nullable {each.boxed} {each.name};" for each in options)
    members = "\n\n".join(_accessor(each) for each in options)
    setters = "\n\n".join(_setter(each) + _SHORTHANDS.get((name, each.name), "") for each in options)
    return f"""{javadoc(about, more=["Immutable; created with `#builder`."])}
public final class {name} {{

  /** No option is set. */
  public static final {name} DEFAULT = builder().build();

{fields}

  private {name}(Builder builder) {{
{taken}
  }}

{javadoc("Creates a builder with no option set.", "  ", tags=[("@return", "a builder")])}
  public static Builder builder() {{
    return new Builder();
  }}
{_copying_builder(name)}
{members}

  /** A builder for {{@link {name}}}. */
  public static final class Builder {{

{made}

    private Builder() {{}}

{setters}

{javadoc("Builds the options.", "    ", tags=[("@return", "the options")])}
    public {name} build() {{
      return new {name}(this);
    }}
  }}
}}"""


def _copying_builder(name: str) -> str:
    if name not in _COPIES:
        return ""
    kind, statements = _COPIES[name]
    tags = [("@param current", "what was read"), ("@return", "a builder")]
    return f"""
{javadoc("Creates a builder with the settings that were read.", "  ", tags=tags)}
  public static Builder builder({kind} current) {{
    Builder builder = new Builder();
{statements}
    return builder;
  }}
"""


def _accessor(option: Option) -> str:
    about = javadoc(option.description, "  ", tags=[("@return", "the value, or null if unset")])
    return f"{about}\n  public @Nullable {option.boxed} {option.name}() {{\n    return {option.name};\n  }}"


def _setter(option: Option) -> str:
    about = javadoc(
        option.description, "    ", tags=[(f"@param {option.name}", "the value"), ("@return", "this builder")]
    )
    value = f"List.copyOf({option.name})" if option.type.startswith("List<") else option.name
    # Map.copyOf refuses the nulls of a filter. `tags` takes null for none.
    if option.type.startswith("Map<") and option.name != "tags":
        value = f"Collections.unmodifiableMap(new LinkedHashMap<>({option.name}))"
    return f"""{about}
    public Builder {option.name}({option.type} {option.name}) {{
      this.{option.name} = {value};
      return this;
    }}"""
