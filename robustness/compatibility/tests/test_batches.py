"""For awkward keys and values, batches send the same bytes and report the same results as in the previous release."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from robustness.compatibility import batches
from tools import previous, sdks, tree

PROGRAMS = Path(batches.__file__).parent


def python(root, _scratch):
    environment = os.environ | {"PYTHONPATH": str(root / "clients/python/src")}
    return subprocess.check_output([sys.executable, PROGRAMS / "transcript.py"], env=environment, text=True)


def javascript(root, scratch):
    module = sdks.bundle_javascript(root, scratch / "themis.mjs")
    return subprocess.check_output(["node", PROGRAMS / "transcript.mjs", module.as_uri()], text=True)


@pytest.mark.parametrize("transcript", [python, javascript])
def test_batches_behave_as_released(transcript, tmp_path):
    previous.unpack(previous.known(), tmp_path)
    released, now = (transcript(root, tmp_path) for root in (tmp_path, tree.ROOT))
    assert all(word in released for word in ("EncodingError", "InvalidName", "DatetimeOrderWarning", "overloaded"))
    for ours, theirs in zip(now.splitlines(), released.splitlines(), strict=True):
        assert ours.split("},{") == theirs.split("},{")
