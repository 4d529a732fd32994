"""ICU's collators. ICU silently ignores the parts of a locale that it does not know, so they are checked here."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from typing import Final

import icu

_SETTINGS: Final = frozenset(
    {
        "collation", "colalternate", "colbackwards", "colcasefirst", "colcaselevel", "colnormalization", "colnumeric",
        "colreorder", "colstrength",
    }
)  # fmt: skip
"""ICU's names of the `-u-` keys co, ka, kb, kf, kc, kk, kn, kr and ks."""


class UnknownLocale(ValueError):
    """A locale is not supported; the message completes "the locale ..."."""


def sort_key_in(tag: str) -> Callable[[str], bytes]:
    """Return the sort key function for a BCP 47 language tag; raises `UnknownLocale`."""
    try:
        locale = icu.Locale.forLanguageTag(tag.replace("_", "-"))
        collator = icu.Collator.createInstance(locale)
    except icu.ICUError:
        raise UnknownLocale("is not a valid language tag, or has a setting with an invalid value") from None
    has_rules = bool(collator.getLocale(icu.ULocDataLocaleType.VALID_LOCALE).getLanguage())
    if not (has_rules or locale.getLanguage() in _languages() or tag.lower().partition("-")[0] == "und"):
        raise UnknownLocale("has an unknown language")
    region, script = locale.getCountry(), locale.getScript()
    is_region = not region or region in _regions()
    if not is_region or (script and not icu.Script.getCode(script)) or locale.getVariant():
        raise UnknownLocale("has an unknown region or script")
    if not _SETTINGS.issuperset(locale.createKeywords() or ()):
        raise UnknownLocale("has an unsupported setting (supported: co, ka, kb, kc, kf, kk, kn, kr, ks)")
    kinds = list(icu.Collator.getKeywordValuesForLocale("collation", locale, False))
    if (locale.getKeywordValue("collation") or kinds[0]) not in kinds:
        raise UnknownLocale(f"has a collation that its language lacks (available: {', '.join(kinds)})")
    sort_key: Callable[[str], bytes] = collator.getSortKey
    return sort_key


@cache
def _languages() -> frozenset[str]:
    """Return the languages that ICU knows; those without rules of their own sort in the root order."""
    return frozenset([name.partition("_")[0] for name in icu.Locale.getAvailableLocales()])


@cache
def _regions() -> frozenset[str]:
    return frozenset([locale.getCountry() for locale in icu.Locale.getAvailableLocales().values()])
