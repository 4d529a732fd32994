from __future__ import annotations

import math
import re
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.config.settings import SETTINGS, Setting, Value
from themis_server.config.values import InvalidValueError, from_text, validate

PORT = SETTINGS["http.port"]
TIMEOUT = SETTINGS["limits.header_timeout_s"]
NAME = SETTINGS["node.id"]
HOST = SETTINGS["http.host"]
FSYNC = SETTINGS["raft.fsync"]
ORIGINS = SETTINGS["http.cors_origins"]
ADDRESSES = SETTINGS["cluster.join"]
LEVEL = SETTINGS["log.level"]
KIND = SETTINGS["node.kind"]
CACHE = SETTINGS["storage.block_cache_bytes"]
TICK = SETTINGS["raft.tick_ms"]
DATA = SETTINGS["node.data_dir"]
AB = ("http://a", "http://b")


@pytest.mark.medium
@given(st.integers())
def test_an_integer_is_accepted_within_its_bounds_only(number: int) -> None:
    if 0 <= number <= 65535:
        assert validate(PORT, number) == number == from_text(PORT, str(number))
    else:
        with pytest.raises(InvalidValueError, match="from 0 to 65535"):
            validate(PORT, number)
        with pytest.raises(InvalidValueError):
            from_text(PORT, str(number))


@pytest.mark.medium
@given(st.floats())
def test_a_number_is_accepted_within_its_bounds_only(number: float) -> None:
    if 0.05 <= number <= 3600:
        assert validate(TIMEOUT, number) == number == from_text(TIMEOUT, repr(number))
    else:
        with pytest.raises(InvalidValueError, match=r"a number from 0\.05 to 3600"):
            from_text(TIMEOUT, repr(number))


def test_a_whole_number_is_a_number_too() -> None:
    assert validate(TIMEOUT, 5) == 5.0
    assert isinstance(validate(TIMEOUT, 5), float)


@pytest.mark.parametrize(
    ("setting", "raw"),
    [
        (PORT, True),
        (PORT, 1.5),
        (PORT, "x"),
        (PORT, None),
        (PORT, ""),
        (TIMEOUT, True),
        (TIMEOUT, math.nan),
        (FSYNC, 2),
        (FSYNC, "maybe"),
        (NAME, 1),
        (NAME, ""),
        (NAME, "-a"),
        (NAME, "a" * 64),
        (NAME, "a b"),
        (LEVEL, "loud"),
        (HOST, ""),
        (HOST, "a\0b"),
        (HOST, "\ud800"),
        (ORIGINS, 1),
        (ORIGINS, [1]),
        (ORIGINS, ["a\x1b"]),
    ],
)
def test_a_value_of_another_type_or_shape_is_rejected(setting: Setting, raw: object) -> None:
    with pytest.raises(InvalidValueError, match="is not allowed; expected"):
        validate(setting, raw)


@pytest.mark.parametrize("text", ["0x10", "1,000", "1 000", "1.000.000", "١", "", " ", "+-1", "1e999", "9" * 5000])
def test_an_invalid_or_ambiguous_number_is_rejected(text: str) -> None:
    with pytest.raises(InvalidValueError):
        from_text(PORT, text)


@pytest.mark.parametrize(
    ("setting", "written", "meant"),
    [
        (PORT, ("8080", " 8080 ", '"8080"', "'8080'", '" 8080 "', "8080\r", "8_080", "8.08e+03", "8080.0"), 8080),
        (FSYNC, ("true", "True", "TRUE", "1", "yes", "On", '"true"', " true"), True),
        (FSYNC, ("false", "False", "0", "no", "OFF", "'false'"), False),
        (LEVEL, ("info", "INFO", "Info", ' "info" ', "“info”", "ｉｎｆｏ"), "info"),
        (LEVEL, ("warning", "WARN"), "warning"),
        (KIND, ("read_replica", "read-replica", "Read_Replica"), "read_replica"),
        (NAME, ("db1", " db1", '"db1"', "db1\n"), "db1"),
        (HOST, ("127.0.0.1", "127.0.0.1\n", '"127.0.0.1"'), "127.0.0.1"),
        (CACHE, ("268435456", "256MiB", "256 mib", "256Mi", "0.25GiB", "2.68435456e+08"), 268435456),
        (TIMEOUT, ("90", "90s", "1.5min", "1m30s", "90000ms", "90 seconds"), 90.0),
        (TICK, ("100", "100ms", "0.1s", "0.1 S"), 100),
        (ORIGINS, ("http://a,http://b", "http://a http://b", '"http://a", "http://b"', "['http://a', 'http://b']"), AB),
        (ORIGINS, ("http://a,\n  http://b,\n", '"http://a,http://b"', "[http://a, http://b]"), AB),
        (ORIGINS, ("", '""', "[]", ","), ()),
        (ADDRESSES, ("[::1]:9080,[::2]:9080", "[[::1]:9080, [::2]:9080]"), ("[::1]:9080", "[::2]:9080")),
    ],
    ids=lambda value: value.name if isinstance(value, Setting) else "",
)
def test_a_value_is_understood_as_people_write_it(setting: Setting, written: tuple[str, ...], meant: Value) -> None:
    for text in written:
        assert from_text(setting, text) == validate(setting, text) == meant, text


@pytest.mark.parametrize(
    ("setting", "raw", "meant"),
    [(PORT, 8080.0, 8080), (FSYNC, 1, True), (FSYNC, 0, False), (ORIGINS, [" http://a", "'http://b'", ""], AB)],
)
def test_a_toml_value_of_a_near_type_is_understood(setting: Setting, raw: object, meant: Value) -> None:
    assert validate(setting, raw) == meant


@pytest.mark.parametrize(
    ("setting", "text", "why"),
    [
        (CACHE, "256MB", "or with a unit: 256MiB (MB may be powers of 1000 or of 1024)"),
        (CACHE, "256m", "or with a unit: 256MiB (m may be"),
        (CACHE, "3 parsecs", "or with a unit: 64KiB, 8MiB, 1GiB"),
        (TIMEOUT, "1M", "or with a unit: 500ms, 30s, 5min, 2h"),
        (DATA, '"/var/lib/themis', "has a quote at one end only"),
        (NAME, 1_000, ", in quotes"),
    ],
)
def test_an_ambiguous_value_is_rejected_with_the_cause(setting: Setting, text: object, why: str) -> None:
    with pytest.raises(InvalidValueError, match=re.escape(why)):
        validate(setting, text)


def test_quotes_and_blanks_are_no_part_of_a_path(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", "/srv/ann")

    for text in ('"/var/lib/themis"', "'/var/lib/themis'", " /var/lib/themis\r\n"):
        assert from_text(DATA, text) == validate(DATA, text) == "/var/lib/themis"
    assert from_text(DATA, '"/srv/my data"') == "/srv/my data"
    assert from_text(DATA, "~/themis") == "/srv/ann/themis"


def test_a_folder_that_was_made_with_quotes_in_its_name_is_found_again(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.chdir(tmp_path)
    Path('"data"').mkdir()

    assert from_text(DATA, '"data"') == '"data"'


def test_a_prefix_under_which_something_may_be_stored_stays_as_it_was_written() -> None:
    assert from_text(SETTINGS["metadata.etcd_prefix"], '"/a/" ') == '"/a/" '


@pytest.mark.medium
@given(st.text())
def test_no_text_does_anything_but_pass_or_be_refused(text: str) -> None:
    for setting in SETTINGS.values():
        try:
            value = from_text(setting, text)
        except InvalidValueError:
            continue
        assert validate(setting, list(value) if isinstance(value, tuple) else value) == value


def test_a_long_value_is_not_repeated_at_full_length() -> None:
    with pytest.raises(InvalidValueError) as refused:
        from_text(PORT, "x" * 10_000)

    assert len(str(refused.value)) < 200


def test_a_secret_is_not_repeated() -> None:
    secret = Setting(section="s", key="token", kind="integer", default=0, description="d", maximum=1, secret=True)

    with pytest.raises(InvalidValueError) as refused:
        from_text(secret, "hunter2")

    assert "hunter2" not in str(refused.value)


@pytest.mark.parametrize("name", [name for name in SETTINGS if re.search(r"bytes|_m?s$", name)])
def test_every_size_and_duration_takes_a_unit(name: str) -> None:
    setting = SETTINGS[name]
    unit = "B" if "bytes" in name else name.rpartition("_")[2]
    assert from_text(setting, f"{int(setting.maximum)}{unit}") == int(setting.maximum)
