"""Every released function, argument, flag and setting is still there, and can be used as it was."""

import argparse

import msgspec
import pytest

from robustness.compatibility.signatures import describe_python, snapshots
from robustness.compatibility.signatures.comparison import Symbol, breaks
from tools import previous, sdks

# The argument is `user` by position, and takes either keyword.
ALIASED = [f"0.4: themis {name}ThemisClient remove_user name is no longer at position 1" for name in ("Async", "")]
# Overloads are described together. This result belongs to a new one, for a mapping in `fields`, which 0.5 rejected.
OVERLOADED = [
    f"0.5: index {handle} type findOne () result <> {field} may be undefined now"
    for handle in ("CollectionHandle", "TransactionCollection")
    for field in ("_id", "_key", "_rev")
]


@pytest.mark.parametrize("sdk", sdks.SDKS)
def test_no_released_signature_is_broken(sdk):
    today, released = snapshots.describe(sdk), {release: snapshots.load(release)[sdk] for release in previous.RELEASES}
    found = [f"{release}: {line}" for release, old in released.items() for line in breaks(old, today)]
    assert found == {"python": ALIASED, "javascript": OVERLOADED, "java": []}[sdk], "\n".join(found)
    assert len(list(breaks(today, released[previous.FIRST]))) > 100, "going back must lose what was added since"


def compare(old, new):
    return list(breaks(msgspec.convert(old, Symbol), msgspec.convert(new, Symbol)))


@pytest.mark.parametrize(
    ("changed", "found"),
    [
        (lambda key=None, timeout=1, more=None: 0, []),
        (lambda name, *, timeout=1: 0, ["key is gone", "name is new and required"]),
        (lambda timeout=1, key=None: 0, ["key is no longer at position 0"]),
        (lambda key, *, timeout=2: 0, ["timeout defaults to 2 instead of 1"]),
        (lambda key, *, timeout: 0, ["timeout is required now", "timeout defaults to None instead of 1"]),
    ],
)
def test_changes_of_a_function(changed, found):
    assert compare(describe_python.describe(lambda key, *, timeout=1: 0), describe_python.describe(changed)) == found


def test_changes_of_a_command():
    def command(*flags, **options):
        parser = argparse.ArgumentParser()
        parser.add_subparsers().add_parser("list").add_argument(*flags, **options)
        return describe_python.describe_parser(parser)

    old = command("-o", choices=["json", "wide"])
    assert compare(old, command("-o", "--output", nargs="?")) == []
    assert compare(old, command("--output")) == ["list -o is gone"]
    assert compare(old, command("-o", choices=["json"])) == ["list -o no longer accepts wide"]
    assert compare(old, command("-o", action="store_true")) == ["list -o with 1 values is gone"]


def test_a_setting_may_only_gain_values():
    assert compare({"bounds": [1, 9]}, {"bounds": [0, 10]}) == []
    assert compare({"bounds": [1, 9]}, {"bounds": [2, 9]}) == [" is limited to (2.0, 9.0) instead of (1.0, 9.0)"]


@pytest.mark.slow
def test_changes_of_a_typescript_method(tmp_path):
    folder = tmp_path / "clients/javascript/dist/esm"
    folder.mkdir(parents=True)
    for name in ("otel", "testing"):
        (folder / f"{name}.d.ts").write_text("export {};")

    def client(method):
        (folder / "index.d.ts").write_text(f"export declare class Client {{ get{method}; }}")
        return snapshots.describe("javascript", tmp_path)

    old = client("(key: string | number, options?: { wait?: boolean }): Promise<string>")
    new = client("(key: string, options?: { waits: boolean }): Promise<string | null>")
    assert [line.removeprefix("index Client type get () ") for line in breaks(old, new)] == [
        "result <> may be null now",
        "#0 no longer accepts number",
        "#1 wait is gone",
        "#1 waits is new and required",
    ]
