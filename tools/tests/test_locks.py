"""The lock files agree with each other."""

import re

from tools import tree


def pins(name):
    return set(re.findall(r"^[\w.-]+==\S+", (tree.REQUIREMENTS / f"{name}.lock").read_text(), re.MULTILINE))


def test_the_image_installs_only_versions_that_the_tests_use():
    assert pins("image")
    assert pins("image") - pins("runtime") - pins("dev") == set()
