"""`python -m tools.runner.rust_tests REPORT`: runs themis-native's Rust tests and writes a JUnit XML report."""

from __future__ import annotations

import re
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

from tools import tree

_RESULT = re.compile(r"^test result: .*?(\d+) passed; (\d+) failed; (\d+) ignored", re.MULTILINE)


def report(output: str) -> ET.Element:
    """Make a JUnit report of the counts in cargo's output, one suite for each test program."""
    suites = ET.Element("testsuites")
    for passed, failed, ignored in (map(int, found.groups()) for found in _RESULT.finditer(output)):
        counts = {"tests": passed + failed + ignored, "failures": failed, "errors": 0, "skipped": ignored}
        ET.SubElement(suites, "testsuite", {"name": "cargo", **{key: str(value) for key, value in counts.items()}})
    return suites


def main(arguments: list[str]) -> int:
    """Run cargo, print its output, write the report, and return cargo's exit status."""
    # Skip doc tests, whose examples are Python.
    command = [
        "cargo",
        "test",
        "--quiet",
        "--locked",
        "--all-targets",
        "--manifest-path",
        str(tree.NATIVE / "Cargo.toml"),
    ]
    answer = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    print(answer.stdout, end="", flush=True)
    ET.ElementTree(report(answer.stdout)).write(Path(arguments[0]), encoding="unicode")
    return answer.returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
