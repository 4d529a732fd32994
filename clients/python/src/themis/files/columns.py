"""What a column is, decided by all of its cells: one 007 among thousands makes a column of texts.

A `Tally` notes how the cells look. `Evidence` is what the columns of a file tell about each other, for a file is
written in one manner: 31/12/2024 in one column says how 01/02/2024 is meant in another. `decide` makes a `Column` of
both, or a question.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

import msgspec

from themis.files import dates, numbers
from themis.files.formulas import restored
from themis.files.looks import EMPTY_TEXT, Kind, Look, booleans, look
from themis.files.trouble import Choice, Question
from themis.files.wishes import Wishes

__all__ = ["NO_VALUES", "Column", "Evidence", "Memo", "Misfit", "Tally", "decide", "evidence_of"]

_SEEN_MAX: Final = 50_000
_EXAMPLES: Final = 3
_MOSTLY: Final = 0.5
"""A column in which more than this share of the values are numbers is one of numbers, or somebody says otherwise."""
_COUNTRY: Final = re.compile(r"[A-Z]{2}")
_NEARLY_ALL: Final = 0.9
"""With so many, and a place for rejected rows, the others are mistakes."""
NO_VALUES: Final = frozenset(("empty", "nothing", "error"))
_POINTS: Final = re.compile(r"[0-9]+\.")
"""A day and a month with points between them leave no doubt, and so say nothing of other columns."""
_DATE_NAME: Final = re.compile(
    r"(?:^|[\W_])(?:date|datum|fecha|days?|tag|when|born|birth|birthday|dob|naissance|nacimiento|created|updated|modified"
    r"|changed|since|until|start|end|due|deadline|expires|expiry|hired|joined|ordered|shipped|paid|at)(?:$|[\W_])"
    r"|geb(?:urt|oren)|date$|datum$",
    re.IGNORECASE,
)
_VERSION_NAME: Final = re.compile(r"version|release|chapter|section|kapitel|abschnitt", re.IGNORECASE)
"""In these, 1.10 comes behind 1.9."""
_PADDED_FRACTION: Final = re.compile(r"\s*[0-9]+(?:,[0-9]{1,2}|\.[0-9]*[1-9]0+)\s*")
"""As a number, such a key would be renamed: 1.10 to 1.1, and 2025,7 to 2025.7."""
_IDENTIFIERS: Final = frozenset(("_key", "_id", "_from", "_to"))
_DAY_DIGITS: Final = re.compile(r"(?:19|20)[0-9]{6}")
_DIGITS_KEPT: Final = 17
_NO_BREAK_SPACE: Final = "\u00a0"
_SERIALS: Final = (20_000, 80_000)
"""The days from 1954 to 2119, as spreadsheets count them."""


class Misfit(str):
    """A cell that is not what its column is."""

    __slots__ = ()


class Memo(dict[str, Any]):
    """Reads cells, equal ones once."""

    def __init__(self, read: Callable[[str], Any]) -> None:
        super().__init__()
        self._read = read

    def __missing__(self, text: str) -> Any:
        if len(self) >= _SEEN_MAX:
            self.clear()
        value = self[text] = self._read(text.strip(" \t\r\n\0\u00a0"))
        return value


@dataclass(slots=True)
class _Found:
    """The first cell of a look, the row it is in, and how many different ones there are."""

    text: str
    row: int
    count: int = 0


@dataclass(slots=True)
class Tally:
    """How the cells of a column look.

    Attributes:
        found: Each look, with an example.
        examples: The first few values.
        seen: All of late.
        longest: A number that has more digits than are kept.
        odd_blank: A text that has a no-break space inside.
    """

    name: str
    place: int
    found: dict[Look, _Found] = field(default_factory=dict[Look, _Found])
    examples: list[str] = field(default_factory=list[str])
    seen: set[str] = field(default_factory=set[str])
    longest: str = ""
    odd_blank: str = ""

    def add(self, cells: Sequence[str], first_row: int) -> None:
        """Note the cells of successive rows."""
        # In the order of the rows, so that each run asks about the same cell: the first.
        new = [cell for cell in dict.fromkeys(cells) if cell not in self.seen]
        if len(self.examples) < _EXAMPLES:
            fresh = [cell.strip() for cell in new if cell.strip(EMPTY_TEXT + " ")]
            self.examples += fresh[: _EXAMPLES - len(self.examples)]
        for cell in new:
            looks = look(cell.strip(" \t\r\n\0\u00a0"))
            found = self.found.get(looks)
            if found is None:
                found = self.found[looks] = _Found(cell.strip(), first_row + cells.index(cell))
            found.count += 1
            if looks.kind == "number" and looks.form and len(cell) > _DIGITS_KEPT and _is_rounded(cell):
                self.longest = cell.strip()
            elif looks.kind == "text" and not cell.isascii() and _NO_BREAK_SPACE in cell.strip():
                self.odd_blank = cell.strip()
        if len(self.seen) > _SEEN_MAX:
            self.seen.clear()
        self.seen.update(new)

    @property
    def kinds(self) -> dict[Kind, int]:
        """How many different values there are of each kind."""
        kinds: dict[Kind, int] = {}
        for looks, found in self.found.items():
            kinds[looks.kind] = kinds.get(looks.kind, 0) + found.count
        return kinds

    @property
    def is_empty(self) -> bool:
        """Whether there is no value."""
        return all(looks.kind == "empty" for looks in self.found)

    def first(self, *kinds: str) -> _Found:
        """The first example of some kinds."""
        return min((found for looks, found in self.found.items() if looks.kind in kinds), key=lambda found: found.row)


def _is_rounded(text: str) -> bool:
    return len(re.sub(r"[^0-9]|[eE].*", "", text).lstrip("0")) > _DIGITS_KEPT


@dataclass(frozen=True, slots=True)
class Column:
    """How the cells of a column become members of documents.

    Attributes:
        name: The member.
        place: Where the cells are, from 0.
        type: What they become, in a word.
        read: From a cell to its value; None if it has none, a `Misfit` if it is something else.
        examples: Some cells as they are written.
        notes: What a user should know of it.
        misfits: Whether some cells are something else.
    """

    name: str
    place: int
    type: str
    read: Callable[[str], Any]
    examples: Sequence[str] = ()
    notes: tuple[str, ...] = ()
    misfits: bool = False


@dataclass(frozen=True, slots=True)
class Evidence:
    """What the columns of a file tell about each other.

    Attributes:
        marks: The decimal marks that some numbers certainly have.
        orders: The orders that some dates certainly have.
        nothing: What stands for no value.
    """

    marks: frozenset[str]
    orders: frozenset[str]
    nothing: frozenset[str]


def evidence_of(tallies: Iterable[Tally], wishes: Wishes) -> Evidence:
    """What is certain in any column, or was said."""
    marks: set[str] = set()
    orders: set[str] = set()
    nothing = {"\\N"}
    for tally in tallies:
        types = tally.kinds.keys() - NO_VALUES
        if tally.name in _IDENTIFIERS or types not in ({"number"}, {"date"}):
            continue
        for looks, found in tally.found.items():
            if looks.kind == "number" and looks.form in (".", ","):
                marks.add(looks.form)
            elif looks.kind == "date" and looks.form in ("dmy", "mdy") and not _POINTS.match(found.text):
                orders.add(looks.form)
            elif looks.kind == "nothing":
                nothing.add(looks.form)
    if wishes.decimal:
        marks = {wishes.decimal}
    if wishes.dates:
        orders = {dates.ORDERS[wishes.dates]}
    elif not orders and marks == {","}:  # where numbers have a comma, the day comes first
        orders = {"dmy"}
    return Evidence(frozenset(marks), frozenset(orders), frozenset(nothing if wishes.null is None else wishes.null))


def decide(tally: Tally, evidence: Evidence, wishes: Wishes) -> Column | Question:
    """What a column is, or what has to be said before it can be told."""
    wished = wishes.types.get(tally.name)
    if wished is None and tally.name in _IDENTIFIERS:
        return Column(tally.name, tally.place, "text", _identifier, tally.examples)
    kinds = tally.kinds
    values: dict[Kind, int] = {kind: count for kind, count in kinds.items() if kind not in NO_VALUES}
    if wished == "text" or not values:
        return _texts(tally, evidence, wishes)
    type_: str = max(values, key=lambda kind: values[kind])
    misfits = len(values) > 1
    if wished is not None:
        type_, misfits = ("number" if wished == "fraction" else wished), True
    elif misfits:
        share = values[max(values, key=lambda kind: values[kind])] / sum(values.values())
        if type_ in ("text", "code") or "code" in values or share <= _MOSTLY or not _are_booleans(tally):
            return _texts(tally, evidence, wishes)
        if not (wishes.rejecting and share >= _NEARLY_ALL):
            return _mixed(tally, type_, values)
    if type_ == "number":
        return _numbers(tally, evidence, wishes, misfits=misfits)
    if type_ == "date":
        return _dates(tally, evidence, misfits=misfits)
    if type_ == "boolean":
        return _booleans(tally, evidence, wishes, misfits=misfits)
    if type_ == "json":
        return _column(tally, "json", msgspec.json.decode, evidence, misfits=misfits)
    return _texts(tally, evidence, wishes)


def _identifier(cell: str) -> str | None:
    """A key is a name, whatever it looks like: 2025,10 is not 2025.1, and NA is not nothing."""
    return restored(cell.strip().replace(EMPTY_TEXT, "")) or None


def _are_booleans(tally: Tally) -> bool:
    """Whether the yes and no of a column, if it has any, belong together."""
    words = frozenset(found.form for found in tally.found if found.kind == "boolean")
    return not words or booleans(words) is not None


def _mixed(tally: Tally, type_: str, values: dict[Kind, int]) -> Question:
    other = tally.first(*(kind for kind in values if kind != type_))
    return Question(
        f"Column {tally.name}: most values are {type_}s, but row {other.row} has {other.text!r}.",
        [
            Choice("all of them are texts", "type", f"{tally.name}=text"),
            Choice(f"they are {type_}s, and rows with anything else are rejected", "type", f"{tally.name}={type_}"),
        ],
    )


def _texts(tally: Tally, evidence: Evidence, wishes: Wishes) -> Column | Question:
    if wishes.null is None:
        for found, about in tally.found.items():
            # What stands for no value among numbers does so among texts: but NA is Namibia, too.
            is_told = found.form in evidence.nothing and not all(map(_COUNTRY.fullmatch, tally.examples))
            if found.kind == "nothing" and not is_told and found.form != "\\N":
                return Question(
                    f"Column {tally.name} has {about.text} in row {about.row}.",
                    [Choice("it stands for no value", "null", about.text), Choice("it is a text", "null", "")],
                )
    notes = (f"{tally.odd_blank!r} has a no-break space, which equals no blank",) if tally.odd_blank else ()
    return _column(tally, "text", restored, evidence, misfits=False, notes=notes)


def _numbers(tally: Tally, evidence: Evidence, wishes: Wishes, *, misfits: bool) -> Column | Question:
    wished = wishes.types.get(tally.name)
    looks = {found: about for found, about in tally.found.items() if found.kind == "number"}
    units = {found.unit for found in looks}
    if len(units) > 1 and wished is None:
        return _texts(tally, evidence, wishes)
    forms = {found.form for found in looks}
    if forms == {"e"} or (wished is None and "." in forms and _VERSION_NAME.search(tally.name)):
        return _texts(tally, evidence, wishes)
    is_key = [name.casefold() for name in wishes.key] == [tally.name.casefold()]
    if is_key and wished is None and any(map(_PADDED_FRACTION.fullmatch, tally.seen)):
        return _texts(tally, evidence, wishes)
    unit = next(iter(units), "")
    if unit == "%" and wished is None:
        text = next(iter(looks.values())).text
        return Question(
            f"Column {tally.name} has percentages: {text}.",
            [
                Choice("the number as it is written", "type", f"{tally.name}=number"),
                Choice("a hundredth of it, as spreadsheets calculate", "type", f"{tally.name}=fraction"),
                Choice("the text", "type", f"{tally.name}=text"),
            ],
        )
    certain = forms & {".", ","}
    if len(certain) > 1:
        examples = [about for found, about in looks.items() if found.form in certain]
        return Question(
            f"Column {tally.name} has two decimal marks: {examples[0].text} in row {examples[0].row}, "
            f"{examples[1].text} in row {examples[1].row}. Write them alike, or take the column as it is.",
            [Choice("all of them are texts", "type", f"{tally.name}=text")],
        )
    mark = next(iter(certain or (evidence.marks if len(evidence.marks) == 1 else ())), "")
    if not mark and forms & {".?", ",?"}:
        return _which_mark(tally, looks)
    if wished is None and _may_be_days(tally, forms):
        return _which_days(tally, looks)
    notes = (f"without its unit, {unit}",) if unit else ()
    if tally.longest:
        notes = (*notes, f"{tally.longest} is rounded to 17 digits; --type {tally.name}=text keeps all")
    if wished == "fraction":
        return _column(tally, "number", lambda text: _hundredth(text, mark), evidence, misfits=True, notes=notes)
    return _column(tally, "number", lambda text: numbers.value(text, mark), evidence, misfits=misfits, notes=notes)


def _hundredth(text: str, mark: str) -> float:
    return round(numbers.value(text, mark) / 100, 15)


def _which_mark(tally: Tally, looks: dict[Look, _Found]) -> Question:
    example = next(about for found, about in looks.items() if found.form in (".?", ",?"))
    return Question(
        f"Column {tally.name}: what is {example.text} in row {example.row}?",
        [Choice(f"{numbers.value(example.text, mark)}", "decimal", mark) for mark in (".", ",")],
    )


def _may_be_days(tally: Tally, forms: set[str]) -> bool:
    """Whether numbers may be dates as spreadsheets store them: a name says so, and all are of our time."""
    if not _DATE_NAME.search(tally.name) or forms - {"", "."}:
        return False
    return all(_day(text) for text in tally.examples)


def _day(text: str) -> str:
    """The date that a number stands for: 45322 in spreadsheets, 20240131 in many programs; empty if it is none."""
    if _DAY_DIGITS.fullmatch(text):
        written = f"{text[:4]}-{text[4:6]}-{text[6:]}"
        return written if dates.orders(written) else ""
    if not text.replace(".", "", 1).isdigit() or not _SERIALS[0] <= float(text) <= _SERIALS[1]:
        return ""
    return dates.from_serial(float(text))


def _which_days(tally: Tally, looks: dict[Look, _Found]) -> Question:
    example = next(iter(looks.values())).text
    return Question(
        f"Column {tally.name}: what is {example}?",
        [
            Choice(f"the date {_day(example)}", "type", f"{tally.name}=date"),
            Choice("a number", "type", f"{tally.name}=number"),
        ],
    )


def _dates(tally: Tally, evidence: Evidence, *, misfits: bool) -> Column | Question:
    forms = [found.form.split() for found in tally.found if found.kind == "date"]
    possible = {"dmy", "mdy", "ymd"}
    for form in forms:
        if form != ["named"]:
            possible &= set(form)
    if not possible:
        return Question(
            f"Column {tally.name} has dates in several orders, such as "
            f"{' and '.join(about.text for found, about in tally.found.items() if found.kind == 'date')}. "
            "Write them alike, or take the column as it is.",
            [Choice("all of them are texts", "type", f"{tally.name}=text")],
        )
    if len(possible) > 1 and any(len(form) > 1 for form in forms):
        told = possible & evidence.orders
        if len(told) != 1:
            example = next(about for found, about in tally.found.items() if " " in found.form).text
            return Question(
                f"Column {tally.name}: which day is {example}?",
                [
                    Choice(dates.iso(example, order), "dates", name)
                    for name, order in dates.ORDERS.items()
                    if order in possible
                ],
            )
        possible = told
    order = min(possible)
    have_time = any(found.unit for found in tally.found if found.kind == "date")

    def read(text: str) -> str:
        day = _day(text) or dates.iso(text, order)
        return day if "T" in day or not have_time else f"{day}T00:00:00"

    return _column(tally, "date", read, evidence, misfits=misfits)


def _booleans(tally: Tally, evidence: Evidence, wishes: Wishes, *, misfits: bool) -> Column | Question:
    words = booleans(frozenset(found.form for found in tally.found if found.kind == "boolean"))
    if words is None and tally.name not in wishes.types:
        return _texts(tally, evidence, wishes)
    meaning = words or {"1": True, "0": False, "yes": True, "no": False, "ja": True, "nein": False}

    def read(text: str) -> bool:
        known = meaning.get(text.lower())
        if known is None:
            raise ValueError(text)
        return known

    return _column(tally, "boolean", read, evidence, misfits=misfits)


def _column(
    tally: Tally,
    type_: str,
    read: Callable[[str], Any],
    evidence: Evidence,
    *,
    misfits: bool,
    notes: tuple[str, ...] = (),
) -> Column:
    nothing = evidence.nothing
    errors = [about for found, about in tally.found.items() if found.kind == "error"]
    if errors:
        notes = (*notes, f"{errors[0].text} in row {errors[0].row} is no value")
    nothing_here = {found.form for found in tally.found if found.kind == "nothing"}
    if type_ != "text":
        nothing = nothing | nothing_here
    if told := nothing_here & nothing:
        notes = (*notes, f"{', '.join(sorted(told))} is no value")

    empty = "" if type_ == "text" else None

    def value(text: str) -> Any:
        if text == EMPTY_TEXT:
            return empty
        if not text or text in nothing or (text[0] in "#E" and look(text).kind == "error"):
            return None
        try:
            return read(text)
        except (ValueError, OverflowError, msgspec.DecodeError):
            return Misfit(text)

    return Column(tally.name, tally.place, type_, Memo(value).__getitem__, tally.examples, notes, misfits)
