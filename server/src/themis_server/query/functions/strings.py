"""Strings.

Lengths and positions count characters (code points), starting at 0. Other values are cast to strings.
"""

from __future__ import annotations

from string import ascii_letters, digits
from typing import Any, Final

from themis_server.query.functions.arguments import to_integer, warn_invalid, warn_not_array
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.casts import to_string
from themis_server.query.values.letter_case import lower_case, upper_case
from themis_server.query.values.strings import any_of, check_length, join_checked, replace_checked, replace_many

_WHITESPACE: Final = "\r\n \t"
_TOKEN_CHARACTERS: Final = ascii_letters + digits
_TOKEN_CHARACTERS_MAX: Final = 65_536
_CODE_POINT_MAX: Final = 0x10FFFF
_SURROGATES: Final = range(0xD800, 0xE000)


@function("CHAR_LENGTH", examples={'CHAR_LENGTH("🥑")': "1", "CHAR_LENGTH(true)": "4"})
def char_length(run: Run, value: Any) -> Any:
    """Count the characters of a string."""
    return len(value if value.__class__ is str else to_string(value))


@function("LOWER", examples={'LOWER("AVOcado")': '"avocado"'})
def lower(run: Run, value: Any) -> Any:
    """Return a string in lower case."""
    return lower_case(value if value.__class__ is str else to_string(value))


@function("UPPER", examples={'UPPER("Straße")': '"STRASSE"'})
def upper(run: Run, value: Any) -> Any:
    """Return a string in upper case."""
    return upper_case(value if value.__class__ is str else to_string(value))


@function("REVERSE", examples={'REVERSE("abc")': '"cba"', "REVERSE([1, 2, 3])": "[3, 2, 1]"})
def reverse(run: Run, value: Any) -> Any:
    """Reverse a string or an array."""
    if value.__class__ is not str and value.__class__ is not list:
        return warn_not_array(run, "REVERSE", value)
    return value[::-1]


@function("LEFT", examples={'LEFT("foobar", 3)': '"foo"', 'LEFT("foobar", 10)': '"foobar"'})
def left(run: Run, value: Any, length: Any) -> Any:
    """Return the first characters of a string."""
    length = to_integer(length)
    return (value if value.__class__ is str else to_string(value))[:length] if length > 0 else ""


@function("RIGHT", examples={'RIGHT("foobar", 3)': '"bar"', 'RIGHT("foobar", 10)': '"foobar"'})
def right(run: Run, value: Any, length: Any) -> Any:
    """Return the last characters of a string."""
    length = to_integer(length)
    return (value if value.__class__ is str else to_string(value))[-length:] if length > 0 else ""


@function(
    "SUBSTRING", examples={'SUBSTRING("Holy Guacamole!", 5)': '"Guacamole!"', 'SUBSTRING("foobar", -3, 2)': '"ba"'}
)
def substring(run: Run, value: Any, offset: Any, length: Any = None) -> Any:
    """Return the substring at `offset`, to the end or of `length`; a negative offset counts from the end."""
    text = value if value.__class__ is str else to_string(value)
    start = to_integer(offset)
    if start < 0:
        start = max(start + len(text), 0)
    return text[start:] if length is None else text[start : start + max(to_integer(length), 0)]


@function(
    "SUBSTRING_BYTES",
    examples={'SUBSTRING_BYTES("10 € each", 3, 3)': '"€"', 'SUBSTRING_BYTES("10 € each", 3, 3, 2, 5)': '"0 € each"'},
)
def substring_bytes(run: Run, value: Any, offset: Any, length: Any = None, left: Any = None, right: Any = None) -> Any:
    """Return a substring by UTF-8 byte offset and length, optionally extended by `left` and `right` characters.

    A negative offset counts from the end. `right` defaults to `left`.
    """
    encoded = to_string(value).encode()
    start = to_integer(offset)
    if start < 0:
        start = max(start + len(encoded), 0)
    end = len(encoded) if length is None else min(start + max(to_integer(length), 0), len(encoded))
    try:
        before, part, after = encoded[:start].decode(), encoded[start:end].decode(), encoded[end:].decode()
    except UnicodeDecodeError:
        return warn_invalid(run, "SUBSTRING_BYTES", "the byte range starts or ends inside a character")
    left = max(to_integer(left), 0)
    right = left if right is None else max(to_integer(right), 0)
    return before[max(len(before) - left, 0) :] + part + after[:right]


@function("CONCAT", examples={'CONCAT("a", null, 1, [2])': '"a1[2]"', 'CONCAT(["a", "b"])': '"ab"'})
def concat(run: Run, value: Any, *values: Any) -> Any:
    """Concatenate the arguments, or the elements of a single array; nulls are skipped."""
    elements = (value, *values) if values or value.__class__ is not list else value
    return join_checked(
        "CONCAT", "", [element if element.__class__ is str else to_string(element) for element in elements]
    )


@function(
    "CONCAT_SEPARATOR",
    examples={'CONCAT_SEPARATOR(", ", "a", null, 1)': '"a, 1"', 'CONCAT_SEPARATOR("-", [1, 2])': '"1-2"'},
)
def concat_separator(run: Run, separator: Any, value: Any, *values: Any) -> Any:
    """Join the arguments, or the elements of a single array, with a separator.

    Nulls are skipped.
    """
    elements = (value, *values) if values or value.__class__ is not list else value
    return join_checked(
        "CONCAT_SEPARATOR",
        to_string(separator),
        [element if element.__class__ is str else to_string(element) for element in elements if element is not None],
    )


@function("REPEAT", examples={'REPEAT("ab", 3)': '"ababab"', 'REPEAT("ab", 3, "-")': '"ab-ab-ab"'})
def repeat(run: Run, value: Any, count: Any, separator: Any = None) -> Any:
    """Repeat a string `count` times, with an optional separator."""
    text, between, times = to_string(value), to_string(separator), to_integer(count)
    if times < 0:
        return warn_invalid(run, "REPEAT", f"the count must not be negative, got {times}")
    if not times:
        return ""
    check_length("REPEAT", len(text) * times + len(between) * (times - 1))
    return (text + between) * (times - 1) + text if text or between else ""


@function(
    "TRIM",
    examples={'TRIM("  foo bar  ")': '"foo bar"', 'TRIM("--[foo]--", "-[]")': '"foo"', 'TRIM("  foo  ", 1)': '"foo  "'},
)
def trim(run: Run, value: Any, characters: Any = None) -> Any:
    """Remove whitespace, or the given characters, from both ends of a string.

    Instead of characters, 1 removes only leading whitespace and 2 only trailing whitespace.
    """
    text = value if value.__class__ is str else to_string(value)
    if characters is None:
        return text.strip(_WHITESPACE)
    if characters.__class__ is int or characters.__class__ is float:
        side = to_integer(characters)
        return (
            text.lstrip(_WHITESPACE)
            if side == 1
            else text.rstrip(_WHITESPACE)
            if side == 2
            else text.strip(_WHITESPACE)
        )
    return text.strip(to_string(characters))


@function("LTRIM", examples={'LTRIM("  foo  ")': '"foo  "', 'LTRIM("--foo--", "-")': '"foo--"'})
def ltrim(run: Run, value: Any, characters: Any = None) -> Any:
    """Remove whitespace, or the given characters, from the start of a string."""
    return to_string(value).lstrip(_WHITESPACE if characters is None else to_string(characters))


@function("RTRIM", examples={'RTRIM("  foo  ")': '"  foo"', 'RTRIM("--foo--", "-")': '"--foo"'})
def rtrim(run: Run, value: Any, characters: Any = None) -> Any:
    """Remove whitespace, or the given characters, from the end of a string."""
    return to_string(value).rstrip(_WHITESPACE if characters is None else to_string(characters))


@function(
    "SPLIT",
    examples={
        'SPLIT("foo-bar-baz", "-")': '["foo", "bar", "baz"]',
        'SPLIT("foo-bar-baz", "-", 2)': '["foo", "bar"]',
        'SPLIT("foo, bar & baz", [", ", " & "])': '["foo", "bar", "baz"]',
        'SPLIT("abc", "")': '["a", "b", "c"]',
    },
)
def split(run: Run, value: Any, separator: Any = None, limit: Any = None) -> Any:
    """Split a string at one or more separators; `limit` returns only the first parts.

    An empty separator splits into characters; without a separator, the string is the only part.
    """
    text = value if value.__class__ is str else to_string(value)
    count = None if limit is None else to_integer(limit)
    if count is not None and count < 0:
        return warn_invalid(run, "SPLIT", f"the limit must not be negative, got {count}")
    if separator is None:
        return [text][:count]
    separators = list(map(to_string, separator)) if separator.__class__ is list else [to_string(separator)]
    if "" in separators:
        return list(text[:count])
    if len(separators) == 1:
        # Split only `count` times and drop the remainder.
        return text.split(separators[0], -1 if count is None else min(count, len(text)))[:count]
    return any_of(tuple(separators)).split(text)[:count] if separators else [text][:count]


@function(
    "PARTITION",
    examples={
        'PARTITION("foo:bar:baz", ":")': '["foo", ":", "bar:baz"]',
        'PARTITION("foo:bar:baz", ":", -1)': '["foo:bar", ":", "baz"]',
        'PARTITION("foo", ":")': '["foo", "", ""]',
    },
)
def partition(run: Run, value: Any, separator: Any, occurrence: Any = 1) -> Any:
    """Split a string into three: the part before a separator, the separator, and the part after it.

    `occurrence` selects which separator; -1 is the last. If it is not found, the whole string is the first part, or the
    last part when searching from the end.
    """
    if value.__class__ is not str or separator.__class__ is not str or not separator:
        return warn_invalid(run, "PARTITION", "expected a string and a non-empty separator")
    if occurrence.__class__ is float and occurrence.is_integer():
        occurrence = int(occurrence)
    if occurrence.__class__ is not int or not occurrence:
        return warn_invalid(run, "PARTITION", "the occurrence must be a non-zero integer")
    if occurrence > 0:
        at = -len(separator)
        for _ in range(occurrence):
            at = value.find(separator, at + len(separator))
            if at < 0:
                return [value, "", ""]
    else:
        at = len(value)
        for _ in range(-occurrence):
            at = value.rfind(separator, 0, at)
            if at < 0:
                return ["", "", value]
    return [value[:at], separator, value[at + len(separator) :]]


@function(
    "SUBSTITUTE",
    examples={
        'SUBSTITUTE("red, red, blue", "red", "green", 1)': '"green, red, blue"',
        'SUBSTITUTE("red, blue", ["red", "blue"], ["blue", "red"])': '"blue, red"',
        'SUBSTITUTE("red, blue", {red: "green", ", blue": null})': '"green"',
    },
)
def substitute(run: Run, value: Any, search: Any, replacement: Any = None, limit: Any = None) -> Any:
    """Replace all occurrences of one or more strings, or the first `limit` of them.

    `search` is a string, an array of strings, or an object that maps each string to its replacement (the limit is then
    the third argument). A string without a replacement is removed.
    """
    text = value if value.__class__ is str else to_string(value)
    if search.__class__ is dict:
        replacements = {needle: to_string(substitution) for needle, substitution in search.items()}
        limit = replacement if limit is None else limit
    elif search.__class__ is list:
        needle = list(map(to_string, search))
        if replacement.__class__ is list:
            substitution = [*map(to_string, replacement[: len(needle)]), *[""] * (len(needle) - len(replacement))]
        else:
            substitution = [to_string(replacement)] * len(needle)
        # Of duplicate search strings, the first wins.
        replacements = dict(zip(reversed(needle), reversed(substitution), strict=True))
        replacements = {each: replacements[each] for each in needle}
    elif replacement.__class__ is list:
        return warn_invalid(run, "SUBSTITUTE", "an array of replacements requires an array of search strings")
    else:
        replacements = {to_string(search): to_string(replacement)}
    replacements.pop("", None)
    count = None if limit is None else to_integer(limit)
    if count is not None and count < 0:
        return warn_invalid(run, "SUBSTITUTE", f"the limit must not be negative, got {count}")
    if len(replacements) == 1:
        return replace_checked("SUBSTITUTE", text, *replacements.popitem(), count)
    return replace_many("SUBSTITUTE", text, replacements, count) if replacements else text


@function("TO_CHAR", examples={"TO_CHAR(216)": '"Ø"', "TO_CHAR(0x1F951)": '"🥑"'})
def to_char(run: Run, code: Any) -> Any:
    """Return the character with a code point."""
    point = to_integer(code)
    if (
        (code.__class__ is not int and code.__class__ is not float)
        or not 0 <= point <= _CODE_POINT_MAX
        or point in _SURROGATES
    ):
        return warn_invalid(run, "TO_CHAR", "the argument is not a valid code point")
    return chr(point)


@function("RANDOM_TOKEN", pure=False, examples={"LENGTH(RANDOM_TOKEN(8))": "8"})
def random_token(run: Run, length: Any) -> Any:
    """Return random letters and digits that cannot be predicted. 22 of them have 128 bits."""
    count = to_integer(length)
    if not 0 <= count <= _TOKEN_CHARACTERS_MAX:
        return warn_invalid(run, "RANDOM_TOKEN", f"the length must be from 0 to {_TOKEN_CHARACTERS_MAX:,}")
    return "".join(run.random.choices(_TOKEN_CHARACTERS, k=count))


@function("UUID", pure=False, examples={"LENGTH(UUID())": "36"})
def uuid(run: Run) -> Any:
    """Return a new random UUID that cannot be predicted."""
    digits = f"{run.random.getrandbits(128):032x}"
    return (
        f"{digits[:8]}-{digits[8:12]}-4{digits[13:16]}-{'89ab'[int(digits[16], 16) & 3]}{digits[17:20]}-{digits[20:]}"
    )
