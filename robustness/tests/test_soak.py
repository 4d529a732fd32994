"""The soak's verdict finds planted leaks, and its samples see them."""

from __future__ import annotations

import random
import subprocess
import sys
from xml.etree import ElementTree

import pytest

from robustness.soak import curves
from tools.cluster import usage

HOUR_S = 3600


def curve(resource: str, leak_per_minute: float = 0, until_s: int = HOUR_S) -> curves.UsageCurve:
    """A warm-up of 15 minutes, a sawtooth and rare spikes."""
    spikes = random.Random(1)
    points = [
        (at, 100 + min(at, 900) / 9 + at % 170 / 4 + 300 * (spikes.random() < 0.05) + leak_per_minute * at / 60)
        for at in range(0, until_s, 5)
    ]
    return curves.UsageCurve("node-1", resource, points)


@pytest.mark.parametrize("resource", [curves.MEMORY, curves.DESCRIPTORS, curves.DISK])
def test_a_leak_fails_but_warm_up_and_noise_pass(resource: str) -> None:
    assert curves.check([curve(resource)], HOUR_S).result == "pass"

    found = curves.check([curve(resource), curve(resource, leak_per_minute=2)], HOUR_S)

    assert found.result == "fail"
    assert [problem.partition(" from")[0] for problem in found.problems] == [f"node-1: {resource}: grew"]


def test_a_curve_that_ends_early_fails() -> None:
    assert curves.check([curve(curves.MEMORY, until_s=2500)], HOUR_S).result == "fail"


def test_the_chart_has_every_sample() -> None:
    chart = ElementTree.fromstring(curves.draw([curve(curves.MEMORY), curve(curves.DISK)], HOUR_S))

    assert [len(line.attrib["d"].split("L")) for line in chart.findall(".//{*}g/{*}title/../{*}path")] == [720, 720]


def test_samples_include_a_leak_in_a_child_process() -> None:
    code = """import os
if os.fork():
    os.wait()
else:
    leak = b"x" * (40 << 20), [os.dup(0) for _ in range(50)]
    os.write(1, b"!")
    os.read(0, 1)
"""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-Sc", code], start_new_session=True, **pipes) as parent:
        parent.stdout.read(1)

        assert 40 << 20 < usage.memory_bytes(parent.pid) < 80 << 20
        assert usage.descriptors(parent.pid) == 50 + 2 * 3
