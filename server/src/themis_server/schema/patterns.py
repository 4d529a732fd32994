"""Translates JSON Schema's ECMA-262 regular expressions for the engines that run them.

The validator's own engine runs in linear time. Lookarounds and backreferences need a backtracking engine, which runs
under a deadline. Syntax that ECMA-262 does not define, such as `(?i)`, is passed through.
"""

from __future__ import annotations

import re
import time
from typing import Final

import regex

SECONDS_MAX: Final = 1
"""For all backtracking on one document."""
_EXPANDED_MAX: Final = 100_000
"""The backtracking engine unrolls counted repetitions."""

_SPACES: Final = r"\t-\r\x20\xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ufeff"
_SETS: Final = {
    r"\d": "0-9",
    r"\D": r"\x00-/:-\U0010ffff",
    r"\w": "0-9A-Z_a-z",
    r"\W": r"\x00-/:-@\x5b-\x5e`\x7b-\U0010ffff",
    r"\s": _SPACES,
    r"\S": r"\x00-\x08\x0e-\x1f!-\x9f\xa1-\u167f\u1681-\u1fff\u200b-\u2027\u202a-\u202e\u2030-\u205e\u2060-\u2fff"
    r"\u3001-\ufefe\uff00-\U0010ffff",
}
_ANY: Final = r"\x00-\U0010ffff"
_ESCAPE: Final = (
    r"\\u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|\\[uxpP]\{[^{}]*\}|\\u\w{4}|\\U\w{8}|\\x\w\w|\\[pPc][A-Za-z]|\\k<\w+>"
    r"|\\[1-9]\d*|\\."
)
_COUNT: Final = r"\{\s*(?P<count>\d{1,10})\s*(?:,\s*+(?P<most>\d*)\s*)?\}"
_TOKEN: Final = re.compile(
    # A `]` at the start ends the class, unless a later one would be left over.
    rf"\[\^?(?:\](?=[^\[\]\\]*+\]))?(?:\\.|[^\]\\])*+(?P<closed>\])?|{_ESCAPE}|{_COUNT}"
    r"|\(\?<?[=!]|\(\?P?<(?P<name>\w+)>|\(\??|.",
    re.DOTALL | re.ASCII,
)
_MEMBER: Final = re.compile(rf"{_ESCAPE}|.", re.DOTALL | re.ASCII)
_HEX: Final = re.compile(r"\\[ux]\{([0-9a-f]{1,6})\}|\\u(d[89ab][0-9a-f]{2})\\u(d[c-f][0-9a-f]{2})", re.IGNORECASE)
_BACKTRACKS: Final = re.compile(r"\(\?<?[=!]|\\[1-9k]")
_FLAGS: Final = re.compile(r"\(\?([a-z]+)[-:)]")
_WORD: Final = "[0-9A-Z_a-z]"
_BACKTRACKING: Final = {
    r"\b": f"(?:(?<={_WORD})(?!{_WORD})|(?<!{_WORD})(?={_WORD}))",
    r"\B": f"(?:(?<={_WORD})(?={_WORD})|(?<!{_WORD})(?!{_WORD}))",
}
_LINEAR: Final = {r"\b": r"(?-u:\b)", r"\B": r"(?-u:\B)"}


def needs_backtracking(pattern: str) -> bool:
    """Whether a pattern has a lookaround or a backreference."""
    return any(_BACKTRACKS.match(token[0]) for token in _TOKEN.finditer(pattern))


def translate(pattern: str, *, backtracks: bool) -> str:
    """Translate a pattern for the linear engine or for the backtracking ones."""
    flags = "".join(_FLAGS.findall(pattern))
    if "x" in flags:
        return pattern
    special = {"{": r"\{", **(_BACKTRACKING if backtracks else _LINEAR)}
    if "s" not in flags:
        special["."] = r"[^\n\r\u2028\u2029]"
    if backtracks and "m" not in flags:
        special["$"] = r"\z"
    groups = [token for token in _TOKEN.finditer(pattern) if token[0] == "(" or token["name"]]
    for number, group in enumerate(groups, 1):
        # A group that has not taken part counts as empty. The validator admits a conditional only behind a lookaround.
        special[f"\\{number}"] = special[f"\\k<{group['name']}>"] = f"(?:(?=)(?({number})\\{number}|))"
        special[group[0]] = "("

    def translate_token(found: re.Match[str]) -> str:
        token = found[0]
        if token in _SETS:
            return f"[{_SETS[token]}]"
        if found["closed"]:
            return _class(token[1:-1])
        return special.get(token) or _character(token)

    return _TOKEN.sub(translate_token, pattern)


def _class(inside: str) -> str:
    negated = "^" if inside.startswith("^") else ""
    members = _MEMBER.findall(inside.removeprefix("^"))
    if not members:
        return f"[{_ANY}]" if negated else f"[^{_ANY}]"
    written, at = [], 0
    while at < len(members):
        is_range = at + 2 < len(members) and members[at + 1] == "-" and not any(map(_is_set, members[at : at + 3 : 2]))
        count = 3 if is_range else 1
        written.append("-".join(map(_member, members[at : at + count : 2])))
        at += count
    return f"[{negated}{''.join(written)}]"


def _is_set(member: str) -> bool:
    return member in _SETS or member.startswith((r"\p", r"\P"))


def _member(member: str) -> str:
    if member in ("[", "]", "^", "-", "&", "~", "|"):
        return _code_point(ord(member))
    return _SETS.get(member) or (_code_point(8) if member == r"\b" else _character(member))


def _character(token: str) -> str:
    if found := _HEX.fullmatch(token):
        single, high, low = found.groups()
        return _code_point(int(single, 16) if single else ord(bytes.fromhex(high + low).decode("utf-16-be")))
    if token.startswith(r"\c") and len(token) == 3:
        return _code_point(ord(token[2]) % 32)
    if token == r"\0":
        return _code_point(0)
    if len(token) == 2 and token[0] == "\\" and not (token[1].isascii() and token[1].isalnum()):
        return _code_point(ord(token[1]))
    return token


def _code_point(number: int) -> str:
    return f"\\U{number:08x}"


def compile_backtracking(pattern: str) -> regex.Pattern[str]:
    """Compile a pattern that needs backtracking; raises `ValueError`, which says what is wrong with it."""
    if _expanded_length(pattern) > _EXPANDED_MAX:
        raise ValueError(f"its repetitions expand to more than {_EXPANDED_MAX} characters; use minLength instead")
    try:
        return regex.compile(translate(pattern, backtracks=True), regex.V0, cache_pattern=False)
    except regex.error as error:
        raise ValueError(str(error).partition(" at position ")[0]) from None
    except RecursionError:
        raise ValueError("its groups are nested too deeply") from None


def automaton_size(pattern: str) -> int:
    """Return about how many states a pattern has at most. Compiling it, and matching a character, take that long."""
    return _EXPANDED_MAX if "x" in "".join(_FLAGS.findall(pattern)) else _expanded_length(pattern, at_most=True)


def _expanded_length(pattern: str, *, at_most: bool = False) -> int:
    """Return about how many tokens a pattern has with its required repetitions, or `at_most` all, written out."""
    groups, last = [0], 0
    for token in _TOKEN.finditer(pattern):
        if token[0].startswith("("):
            groups.append(0)
            continue
        if token["count"]:
            count = int((token["most"].lstrip("0")[:10] or 0) if at_most and token["most"] else token["count"])
            last *= max(count if at_most else count - 1, int(at_most))
        elif token[0] == ")" and len(groups) > 1:
            last = groups.pop()
        elif at_most and token[0] in "?*+":
            continue  # the linear engine lets a count follow
        else:
            last = 1 + len(token[0]) // 32 if at_most else 1
        groups[-1] += min(last, _EXPANDED_MAX + 1)
    return sum(groups)


class Deadline:
    """The remaining CPU time for backtracking on the current document."""

    def __init__(self) -> None:
        self.limit_s: float = SECONDS_MAX
        self._left_s: float = self.limit_s
        self.expired = False
        self.timeouts = 0
        """How many searches it has cut short, on any document."""

    def reset(self) -> None:
        """Restart the budget for the next document."""
        self._left_s, self.expired = self.limit_s, False

    def search(self, pattern: regex.Pattern[str], text: str) -> bool:
        """Whether a pattern matches anywhere in `text`. The result is meaningless once `expired` is set."""
        if self._left_s <= 0:
            self.expired = True
            self.timeouts += 1
            return False
        began_s = time.thread_time()
        try:
            return pattern.search(text, timeout=self._left_s) is not None
        except TimeoutError:
            self.expired, self._left_s = True, 0
            self.timeouts += 1
            return False
        finally:
            self._left_s -= time.thread_time() - began_s
