"""Column type inference for untyped tables (CSV, spreadsheets).

Every cell counts: a single 007 among thousands of numbers makes the column text. A `ColumnProfile` collects the cell
classes of one column. `FileConventions` holds what the columns reveal about the file as a whole: 31/12/2024 in one
column determines how 01/02/2024 is read in another. `infer_column` combines both into a `Column`, or returns an
`Ambiguity`.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from itertools import filterfalse
from typing import Any, Final, NamedTuple

import msgspec

from themis_cli.files import dates, numbers
from themis_cli.files.cells import (
    DECLARED_BOOLEANS,
    EMPTY_STRING,
    PLAIN_CELLS,
    CellClass,
    CellKind,
    boolean_mapping,
    classify_cell,
)
from themis_cli.files.errors import Ambiguity, Choice
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.shortcuts import Shortcut, parse_column
from themis_cli.formulas import unescape_formula

__all__ = [
    "NULL_KINDS",
    "CachedParser",
    "Column",
    "ColumnHint",
    "ColumnProfile",
    "FileConventions",
    "InvalidCell",
    "detect_conventions",
    "infer_column",
]

_SEEN_MAX: Final = 50_000
_EXAMPLES: Final = 3
_MAJORITY_SHARE: Final = 0.5
"""If more than this share of the values has one type, the column is assumed to have it, subject to confirmation."""
_COUNTRY: Final = re.compile(r"[A-Z]{2}")
_AUTO_REJECT_SHARE: Final = 0.9
"""At this share, and with a rejects file, the remaining values are rejected without prompting."""
NULL_KINDS: Final = frozenset(("empty", "nothing", "error"))
_DOTTED_DATE: Final = re.compile(r"[0-9]+\.")
"""Dot-separated dates are always day-first, so they reveal nothing about other columns."""
_DATE_NAME: Final = re.compile(
    r"(?:^|[\W_])(?:date|datum|fecha|days?|tag|when|born|birth|birthday|dob|naissance|nacimiento|created|updated|modified"
    r"|changed|since|until|start|end|due|deadline|expires|expiry|hired|joined|ordered|shipped|paid|at)(?:$|[\W_])"
    r"|geb(?:urt|oren)|date$|datum$",
    re.IGNORECASE,
)
_VERSION_NAME: Final = re.compile(r"version|release|chapter|section|kapitel|abschnitt", re.IGNORECASE)
"""In columns with these names, 1.10 is a version that follows 1.9, not a decimal."""
_PADDED_FRACTION: Final = re.compile(r"\s*[0-9]+(?:,[0-9]{1,2}|\.[0-9]*[1-9]0+)\s*")
"""Parsing such a key as a number would change it: 1.10 to 1.1, and 2025,7 to 2025.7."""
_IDENTIFIERS: Final = frozenset(("_key", "_id", "_from", "_to"))
_DAY_DIGITS: Final = re.compile(r"(?:19|20)[0-9]{6}")
_NO_BREAK_SPACE: Final = "\u00a0"
_SERIALS: Final = (20_000, 80_000)
"""Spreadsheet serial day numbers from 1954 to 2119."""
_VERBATIM: Final = Shortcut(re.compile(rf"(?!Err:)(?![\s\0'#])[^{EMPTY_STRING}]++(?<![\s\0])"))
"""Text that is its own value: no padding, escaped formula or spreadsheet error."""


class InvalidCell(str):
    """A cell that does not match its column's type."""

    __slots__ = ()


class CachedParser(dict[str, Any]):
    """Memoizes a cell parser."""

    def __init__(self, read: Callable[[str], Any]) -> None:
        super().__init__()
        self._read = read

    def __missing__(self, text: str) -> Any:
        if len(self) >= _SEEN_MAX:
            self.clear()
        value = self[text] = self._read(text.strip(" \t\r\n\0\u00a0"))
        return value


@dataclass(slots=True)
class _Example:
    """The first cell of a class, its row, and the number of distinct cells of that class."""

    text: str
    row: int
    count: int = 0


class ColumnHint(NamedTuple):
    """What a file knows about a column beyond the text of its cells.

    Attributes:
        text_kinds: Cells that look like these kinds are text, unless an option or a schema declares a type.
        notes: Remarks for the user.
    """

    text_kinds: frozenset[CellKind] = frozenset()
    notes: tuple[str, ...] = ()


@dataclass(slots=True)
class ColumnProfile:
    """The cell classes observed in one column.

    Attributes:
        classes: Each cell class, with an example.
        examples: The first few values.
        seen: Recently seen cells.
        nbsp_example: A string that contains a no-break space.
    """

    name: str
    index: int
    classes: dict[CellClass, _Example] = field(default_factory=dict[CellClass, _Example])
    examples: list[str] = field(default_factory=list[str])
    seen: set[str] = field(default_factory=set[str])
    nbsp_example: str = ""
    hint: ColumnHint = field(default_factory=ColumnHint)

    def add(self, cells: Sequence[str], first_row: int) -> None:
        """Add the cells of consecutive rows."""
        # Keep row order, so that every run reports the same (first) cell.
        new = list(filterfalse(self.seen.__contains__, dict.fromkeys(cells)))
        if len(self.examples) < _EXAMPLES:
            fresh = [cell.strip() for cell in new if cell.strip(EMPTY_STRING + " ")]
            self.examples += fresh[: _EXAMPLES - len(self.examples)]
        for cell in self._count_plain(new):
            cell_class = classify_cell(cell.strip(" \t\r\n\0\u00a0"))
            example = self.classes.get(cell_class)
            if example is None:
                example = self.classes[cell_class] = _Example(cell.strip(), first_row + cells.index(cell))
            example.count += 1
            if cell_class.kind == "text" and not cell.isascii() and _NO_BREAK_SPACE in cell.strip():
                self.nbsp_example = cell.strip()
        if len(self.seen) > _SEEN_MAX:
            self.seen.clear()
        self.seen.update(new)

    def _count_plain(self, cells: list[str]) -> list[str]:
        """Count the cells that plainly belong to a class that the column has already, and return the others."""
        for cell_class, example in self.classes.items():
            if pattern := PLAIN_CELLS.get(cell_class):
                others = list(filterfalse(pattern.fullmatch, cells))
                example.count += len(cells) - len(others)
                cells = others
        return cells

    @property
    def kinds(self) -> dict[CellKind, int]:
        """The number of distinct values of each kind."""
        kinds: dict[CellKind, int] = {}
        for looks, found in self.classes.items():
            kinds[looks.kind] = kinds.get(looks.kind, 0) + found.count
        return kinds

    @property
    def is_empty(self) -> bool:
        """Whether every cell is empty."""
        return all(looks.kind == "empty" for looks in self.classes)

    def first(self, *kinds: str) -> _Example:
        """Return the earliest example of any of the given kinds."""
        return min((found for looks, found in self.classes.items() if looks.kind in kinds), key=lambda found: found.row)


@dataclass(frozen=True, slots=True)
class Column:
    """The mapping from a column's cells to a document attribute.

    Attributes:
        name: The attribute name.
        index: The 0-based column position.
        type: The inferred type.
        read: Parses a cell. Returns None for a missing value and an `InvalidCell` for a type mismatch.
        examples: A few raw cells.
        notes: Remarks for the user.
        has_invalid: Whether some cells may not match the type.
        shortcuts: Those of `read`.
        null_markers: The cells that denote a missing value.
    """

    name: str
    index: int
    type: str
    read: Callable[[str], Any]
    examples: Sequence[str] = ()
    notes: tuple[str, ...] = ()
    has_invalid: bool = False
    shortcuts: Sequence[Shortcut] = ()
    null_markers: frozenset[str] = frozenset()

    def read_all(self, cells: Sequence[str]) -> list[Any]:
        """Return `read` of each cell."""
        return parse_column(cells, self.read, self.shortcuts, self.null_markers)


@dataclass(frozen=True, slots=True)
class FileConventions:
    """Formatting conventions shared by the columns of a file.

    Attributes:
        marks: Decimal marks seen in unambiguous numbers.
        orders: Field orders seen in unambiguous dates.
        null_markers: Strings that denote a missing value.
    """

    marks: frozenset[str]
    orders: frozenset[str]
    null_markers: frozenset[str]


def detect_conventions(profiles: Iterable[ColumnProfile], options: ImportOptions) -> FileConventions:
    """Derive the conventions from unambiguous cells; explicit options override them."""
    marks: set[str] = set()
    orders: set[str] = set()
    null_markers = {"\\N"}
    for profile in profiles:
        types = profile.kinds.keys() - NULL_KINDS
        if profile.name in _IDENTIFIERS or types not in ({"number"}, {"date"}):
            continue
        for looks, found in profile.classes.items():
            if looks.kind == "number" and looks.form in (".", ","):
                marks.add(looks.form)
            elif looks.kind == "date" and looks.form in ("dmy", "mdy") and not _DOTTED_DATE.match(found.text):
                orders.add(looks.form)
            elif looks.kind == "nothing":
                null_markers.add(looks.form)
    if options.decimal:
        marks = {options.decimal}
    if options.dates:
        orders = {dates.ORDERS[options.dates]}
    elif not orders and marks == {","}:  # a decimal comma implies day-first dates
        orders = {"dmy"}
    return FileConventions(
        frozenset(marks), frozenset(orders), frozenset(null_markers if options.null is None else options.null)
    )


def infer_column(profile: ColumnProfile, conventions: FileConventions, options: ImportOptions) -> Column | Ambiguity:
    """Infer a column's type, or return the ambiguity that must be resolved first."""
    if profile.name not in {*options.types, *_IDENTIFIERS} and (by_schema := _schema_type(profile, options)):
        options = replace(options, types={profile.name: by_schema})
    declared = options.types.get(profile.name)
    if declared is None and profile.name in _IDENTIFIERS:
        return Column(profile.name, profile.index, "text", _parse_key, profile.examples, shortcuts=[_VERBATIM])
    kinds = profile.kinds
    values: dict[CellKind, int] = {kind: count for kind, count in kinds.items() if kind not in NULL_KINDS}
    if declared == "text" or not values:
        return _text_column(profile, conventions, options)
    type_: str = max(values, key=lambda kind: values[kind])
    has_invalid = len(values) > 1
    if declared is None and type_ in profile.hint.text_kinds:
        return _kept_as_text(profile, conventions, options, profile.first(type_).text, type_)
    if declared is not None:
        type_, has_invalid = ("number" if declared == "fraction" else declared), True
    elif has_invalid:
        share = values[max(values, key=lambda kind: values[kind])] / sum(values.values())
        if type_ in ("text", "code") or "code" in values or share <= _MAJORITY_SHARE or not _are_booleans(profile):
            return _text_column(profile, conventions, options)
        if not (options.rejecting and share >= _AUTO_REJECT_SHARE):
            return _mixed_types_ambiguity(profile, type_, values)
    if type_ == "number":
        return _number_column(profile, conventions, options, has_invalid=has_invalid)
    if type_ == "date":
        return _date_column(profile, conventions, has_invalid=has_invalid)
    if type_ == "boolean":
        return _boolean_column(profile, conventions, options, has_invalid=has_invalid)
    if type_ == "json":
        return _build_column(profile, "json", msgspec.json.decode, conventions, has_invalid=has_invalid)
    return _text_column(profile, conventions, options)


def _schema_type(profile: ColumnProfile, options: ImportOptions) -> str | None:
    """Return the type that the schema declares, unless the cells raise a question that inference has to ask."""
    declared = options.schema_types().get(profile.name)
    values = {kind: count for kind, count in profile.kinds.items() if kind not in NULL_KINDS}
    if declared == "text":  # dates are strings too
        return None if values.get("date", 0) > _MAJORITY_SHARE * sum(values.values()) else declared
    if declared == "number":
        has_units = any(found.unit for found in profile.classes)
        return declared if values.keys() <= {"number", "code"} and not has_units else None
    if declared == "date":
        return declared if values.keys() <= {"date", "number"} else None
    return declared


def _parse_key(cell: str) -> str | None:
    """Parse a key cell literally: 2025,10 is not 2025.1, and NA is not null."""
    return unescape_formula(cell.strip().replace(EMPTY_STRING, "")) or None


def _are_booleans(profile: ColumnProfile) -> bool:
    """Whether the column's boolean words, if any, belong to one true/false pair."""
    words = frozenset(found.form for found in profile.classes if found.kind == "boolean")
    return not words or boolean_mapping(words) is not None


def _mixed_types_ambiguity(profile: ColumnProfile, type_: str, values: dict[CellKind, int]) -> Ambiguity:
    other = profile.first(*(kind for kind in values if kind != type_))
    return Ambiguity(
        f"Column {profile.name}: most values are {type_}s, but row {other.row} has {other.text!r}.",
        [
            Choice("import all values as text", "type", f"{profile.name}=text"),
            Choice(f"import as {type_}s and reject rows with other values", "type", f"{profile.name}={type_}"),
        ],
    )


def _text_column(profile: ColumnProfile, conventions: FileConventions, options: ImportOptions) -> Column | Ambiguity:
    if options.null is None:
        for found, example in profile.classes.items():
            # A null marker of numeric columns also applies to text, except among country codes (NA: Namibia).
            is_known = found.form in conventions.null_markers and not all(map(_COUNTRY.fullmatch, profile.examples))
            if found.kind == "nothing" and not is_known and found.form != "\\N":
                return Ambiguity(
                    f"Column {profile.name} has {example.text} in row {example.row}.",
                    [
                        Choice("treat it as a missing value", "null", example.text),
                        Choice("treat it as text", "null", ""),
                    ],
                )
    notes = (f"{profile.nbsp_example!r} contains a no-break space, unequal to a space",) if profile.nbsp_example else ()
    return _build_column(profile, "text", unescape_formula, conventions, _VERBATIM, has_invalid=False, notes=notes)


def _kept_as_text(
    profile: ColumnProfile, conventions: FileConventions, options: ImportOptions, example: str, type_: str
) -> Column | Ambiguity:
    text = _text_column(profile, conventions, options)
    meaning = {"boolean": "true or false", "json": "JSON"}.get(type_, f"a {type_}")
    note = f"{example:.40} is kept as text; --type {profile.name}={type_} reads it as {meaning}"
    return replace(text, notes=(*text.notes, note)) if isinstance(text, Column) else text


def _number_column(
    profile: ColumnProfile, conventions: FileConventions, options: ImportOptions, *, has_invalid: bool
) -> Column | Ambiguity:
    declared = options.types.get(profile.name)
    looks = {found: example for found, example in profile.classes.items() if found.kind == "number"}
    units = {found.unit for found in looks}
    if len(units) > 1 and declared is None:
        return _text_column(profile, conventions, options)
    forms = {found.form for found in looks}
    if declared is None and (forms == {"e"} or ("." in forms and _VERSION_NAME.search(profile.name))):
        return _text_column(profile, conventions, options)
    is_key = [name.casefold() for name in options.key] == [profile.name.casefold()]
    if is_key and declared is None and any(map(_PADDED_FRACTION.fullmatch, profile.seen)):
        return _text_column(profile, conventions, options)
    unit = max(units, default="")
    if unit == "%" and declared is None:
        text = next(iter(looks.values())).text
        return Ambiguity(
            f"Column {profile.name} has percentages: {text}.",
            [
                Choice("keep the number as written", "type", f"{profile.name}=number"),
                Choice("divide it by 100, as spreadsheets do", "type", f"{profile.name}=fraction"),
                Choice("import it as text", "type", f"{profile.name}=text"),
            ],
        )
    certain = forms & {".", ","}
    if len(certain) > 1:
        examples = [example for found, example in looks.items() if found.form in certain]
        return Ambiguity(
            f"Column {profile.name} has two decimal marks: {examples[0].text} in row {examples[0].row}, "
            f"{examples[1].text} in row {examples[1].row}. Use one mark throughout, or import the column as text.",
            [Choice("import all values as text", "type", f"{profile.name}=text")],
        )
    mark = next(iter(certain or (conventions.marks if len(conventions.marks) == 1 else ())), "")
    if not mark and forms & {".?", ",?"}:
        return _decimal_mark_ambiguity(profile, looks)
    if declared is None and _may_be_dates(profile, forms):
        return _numeric_date_ambiguity(profile, looks)
    notes = (f"the unit {unit} is dropped",) if unit else ()
    if declared == "fraction":
        return _build_column(
            profile,
            "number",
            lambda text: numbers.parse_percentage(text, mark),
            conventions,
            has_invalid=True,
            notes=notes,
        )
    return _build_column(
        profile,
        "number",
        lambda text: numbers.parse(text, mark),
        conventions,
        numbers.shortcut(mark),
        has_invalid=has_invalid,
        notes=notes,
    )


def _decimal_mark_ambiguity(profile: ColumnProfile, looks: dict[CellClass, _Example]) -> Ambiguity:
    example = next(about for found, about in looks.items() if found.form in (".?", ",?"))
    return Ambiguity(
        f"Column {profile.name}: what is {example.text} in row {example.row}?",
        [Choice(f"{numbers.parse(example.text, mark)}", "decimal", mark) for mark in (".", ",")],
    )


def _may_be_dates(profile: ColumnProfile, forms: set[str]) -> bool:
    """Whether the numbers may be encoded dates: the column name suggests it and the examples are in range."""
    if not _DATE_NAME.search(profile.name) or forms - {"", "."}:
        return False
    return all(_decode_numeric_date(text) for text in profile.examples)


def _decode_numeric_date(text: str) -> str:
    """Decode a serial (45322) or compact (20240131) date; empty if the number is neither."""
    if _DAY_DIGITS.fullmatch(text):
        written = f"{text[:4]}-{text[4:6]}-{text[6:]}"
        return written if dates.possible_orders(written) else ""
    if not text.replace(".", "", 1).isdigit() or not _SERIALS[0] <= float(text) <= _SERIALS[1]:
        return ""
    return dates.from_serial(float(text))


def _numeric_date_ambiguity(profile: ColumnProfile, looks: dict[CellClass, _Example]) -> Ambiguity:
    example = next(iter(looks.values())).text
    return Ambiguity(
        f"Column {profile.name}: what is {example}?",
        [
            Choice(f"the date {_decode_numeric_date(example)}", "type", f"{profile.name}=date"),
            Choice("a number", "type", f"{profile.name}=number"),
        ],
    )


def _date_column(profile: ColumnProfile, conventions: FileConventions, *, has_invalid: bool) -> Column | Ambiguity:
    forms = [found.form.split() for found in profile.classes if found.kind == "date"]
    possible = {"dmy", "mdy", "ymd"}
    for form in forms:
        if form != ["named"]:
            possible &= set(form)
    if not possible:
        return Ambiguity(
            f"Column {profile.name} has dates in several orders, such as "
            f"{' and '.join(about.text for found, about in profile.classes.items() if found.kind == 'date')}. "
            "Use one order throughout, or import the column as text.",
            [Choice("import all values as text", "type", f"{profile.name}=text")],
        )
    if len(possible) > 1 and any(len(form) > 1 for form in forms):
        known = possible & conventions.orders
        if len(known) != 1:
            example = next(about for found, about in profile.classes.items() if " " in found.form).text
            return Ambiguity(
                f"Column {profile.name}: which day is {example}?",
                [
                    Choice(dates.to_iso(example, order), "dates", name)
                    for name, order in dates.ORDERS.items()
                    if order in possible
                ],
            )
        possible = known
    order = min(possible)
    have_time = any(found.unit for found in profile.classes if found.kind == "date")

    def read(text: str) -> str:
        day = _decode_numeric_date(text) or dates.to_iso(text, order)
        return day if "T" in day or not have_time else f"{day}T00:00:00"

    plain = dates.PLAIN_TIME if have_time else dates.PLAIN_DAY
    return _build_column(profile, "date", read, conventions, plain, has_invalid=has_invalid)


def _boolean_column(
    profile: ColumnProfile, conventions: FileConventions, options: ImportOptions, *, has_invalid: bool
) -> Column | Ambiguity:
    words = frozenset(found.form for found in profile.classes if found.kind == "boolean")
    meaning = DECLARED_BOOLEANS if profile.name in options.types else boolean_mapping(words)
    if meaning is None:
        return _kept_as_text(profile, conventions, options, ", ".join(sorted(words)), "boolean")

    def read(text: str) -> bool:
        known = meaning.get(text.lower())
        if known is None:
            raise ValueError(text)
        return known

    return _build_column(profile, "boolean", read, conventions, has_invalid=has_invalid)


def _build_column(
    profile: ColumnProfile,
    type_: str,
    read: Callable[[str], Any],
    conventions: FileConventions,
    *shortcuts: Shortcut,
    has_invalid: bool,
    notes: tuple[str, ...] = (),
) -> Column:
    null_markers, notes = conventions.null_markers, (*profile.hint.notes, *notes)
    errors = [example for found, example in profile.classes.items() if found.kind == "error"]
    if errors:
        notes = (*notes, f"{errors[0].text} in row {errors[0].row} is treated as a missing value")
    column_markers = {found.form for found in profile.classes if found.kind == "nothing"}
    if type_ != "text":
        null_markers = null_markers | column_markers
    if matched := column_markers & null_markers:
        notes = (*notes, f"{', '.join(sorted(matched))} is treated as a missing value")

    empty = "" if type_ == "text" else None

    def value(text: str) -> Any:
        if text == EMPTY_STRING:
            return empty
        if not text or text in null_markers or (text[0] in "#E" and classify_cell(text).kind == "error"):
            return None
        try:
            return read(text)
        except (ValueError, OverflowError, msgspec.DecodeError):
            return InvalidCell(text)

    cached = CachedParser(value).__getitem__
    return Column(
        profile.name, profile.index, type_, cached, profile.examples, notes, has_invalid, shortcuts, null_markers
    )
