"""Numbers keep their digits through decoding and encoding, and ordinary ones stay plain doubles."""

from __future__ import annotations

from decimal import Decimal
from random import Random

import msgspec
import pytest

from themis_server.storage import attributes, exact_json, values


def _fraction(random: Random) -> str:
    double = random.choice([random.uniform(-1, 1) * 10 ** random.randint(-20, 18), 2.0 ** random.randint(-60, 60)])
    digits = random.randint(1, 20)
    return random.choice([repr(double), f"{double:.{digits}f}", f"{double:.{digits}e}", f"{double:.16e}"])


@pytest.mark.medium
def test_a_fraction_has_the_nearest_double_and_keeps_its_digits() -> None:
    random, read = Random(1), attributes.reader(["one", "many"]).row
    for text in ["0.0", "-0.0", "0.00", "1e-400", "10e-1", "1E+2", *[_fraction(random) for _ in range(10_000)]]:
        one, (_, element) = read(values.pack(1, f'{{"one":{text},"many":[0.5, {text}]}}'.encode()))
        for value in (one, element, exact_json.decode(text)):
            assert value.hex() == float(text).hex(), text
            assert Decimal(exact_json.encode(value).decode()).as_tuple() == Decimal(text).as_tuple()


def test_printed_doubles_are_decoded_without_their_text() -> None:
    random = Random(2)
    doubles = [0.0, 7.0, 19.9, *[random.gauss(0, 0.05) for _ in range(2000)]]

    assert set(map(type, exact_json.decode(msgspec.json.encode(doubles)))) == {float}


def test_a_number_beyond_doubles_is_rejected() -> None:
    with pytest.raises(msgspec.ValidationError, match="out of range"):
        exact_json.decode(b"[1e400]")
