"""`python -m tools.release`: build and check a release, then print the commands that would publish it."""

from __future__ import annotations

import argparse
import os
import re
import sys
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path

import themis_server
from tools import bootstrap, tree
from tools.package import building, recipes
from tools.release import contents, full_run, licenses, maven, npm, packages, pypi
from tools.release.packages import Kind, Package
from tools.release.results import Result, table
from tools.runner.record import Record

_WITH_SDIST = ("themis-server", "themis-python", "langchain-themisdb", "llama-index-vector-stores-themisdb")
EXPECTED: tuple[tuple[str, Kind], ...] = (
    *((name, "wheel") for name in (*_WITH_SDIST, "themis-rocks")),
    *((name, "sdist") for name in _WITH_SDIST),
    ("themis-js", "npm"),
    ("themis-java", "jar"),
)
_REPOSITORY_URL = re.compile(r"https://[\w.-]+(:\d+)?(/[\w.~-]+)+")


def main(arguments: Sequence[str] | None = None) -> int:
    """Build and check; returns the exit status."""
    options = _parser().parse_args(arguments)
    variables = _rust_variables()
    try:
        building.build(list(recipes.PACKAGES), options.repository_url, variables)
        maven.write_bundle(recipes.DIST, options.sign)
        building.write_checksums(recipes.DIST)
        print("Checking. The server is compiled once more, from its sdist.", file=sys.stderr)
        built = packages.read_all(recipes.DIST)
        results = [
            full_run.check(Record.of_tree()),
            *check_files(recipes.DIST, built),
            contents.check_paths(built, {tree.ROOT, Path.home()}),
            pypi.check_sdists(built, variables),
        ]
    except (bootstrap.BootstrapError, packages.PackageError) as error:
        print(f"\n{error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("\nInterrupted.", file=sys.stderr)
        return 130
    return report(results, built)


def check_files(dist: Path, built: Sequence[Package]) -> list[Result]:
    """Run the checks that also hold for what `./themis package` builds, once it is bundled."""
    paths = (folder / "CHANGELOG.md" for folder in (tree.ROOT, tree.CLIENT, tree.JAVASCRIPT, tree.JAVA))
    changelogs = {str(path.relative_to(tree.ROOT)): path.read_text(encoding="utf-8") for path in paths}
    return [
        *contents.check(built, EXPECTED, themis_server.__version__, changelogs, recipes.commit()),
        *licenses.check(built, (tree.ROOT / "LICENSE").read_bytes()),
        *pypi.check(built),
        *npm.check(built),
        *maven.check(dist),
    ]


def report(results: Sequence[Result], built: Sequence[Package]) -> int:
    """Print the table and, unless a check failed, how to publish; returns the exit status."""
    scopes = [result.scope for result in results]
    print(table(sorted(results, key=lambda result: (scopes.index(result.scope), result.status == "needed"))))
    counts = Counter(result.status for result in results)
    print(f"\n{counts['ok']} passed, {counts['FAILED']} failed, {counts['needed']} still needed from the owner.")
    if counts["FAILED"]:
        print("Do not publish these packages.")
        return 1
    print("Nothing was uploaded, and no registry was asked whether the names and the version are free.")
    print("\nSupply what is needed and run this again. Then publish with:\n")
    print("\n".join(f"    {line}" for line in _publishing_commands(built)))
    return 0


def _publishing_commands(built: Sequence[Package]) -> list[str]:
    def paths(*kinds: Kind) -> list[str]:
        return [f"dist/{package.path.name}" for package in built if package.kind in kinds]

    return [
        f"git tag --annotate --message 'ThemisDB {themis_server.__version__}' v{themis_server.__version__}",
        ".venv/bin/twine upload \\",
        *(f"    {path} \\" for path in paths("wheel", "sdist")[:-1]),
        *(f"    {path}" for path in paths("wheel", "sdist")[-1:]),
        *(f"npm publish ./{path}" for path in paths("npm")),
        "# CENTRAL_PORTAL is the address of Sonatype's Central Portal; confirm the deployment there afterward.",
        f'curl --fail --header "Authorization: Bearer $CENTRAL_TOKEN" --form bundle=@dist/{maven.BUNDLE} \\',
        '    "$CENTRAL_PORTAL/api/v1/publisher/upload"',
    ]


def _rust_variables() -> Mapping[str, str]:
    """Keep this machine's paths out of Rust's panic messages."""
    cargo, rustup = (os.environ.get(f"{tool.upper()}_HOME", Path.home() / f".{tool}") for tool in ("cargo", "rustup"))
    remapped = {cargo: "/cargo", rustup: "/rustup", tree.ROOT: "/themis"}
    return {
        "CARGO_ENCODED_RUSTFLAGS": "\x1f".join(f"--remap-path-prefix={old}={new}" for old, new in remapped.items()),
        # Different flags recompile every crate, so development builds keep their own directory.
        "CARGO_TARGET_DIR": str(tree.CACHE / "release" / "target"),
    }


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="./themis release",
        description="Build all packages into dist/, check them against the rules of PyPI, npm and Maven Central, and "
        "print the commands that publish them. Uploads nothing. Exits 1 if a check fails, or if a part of the "
        "tests has not passed ./themis test --full since its inputs last changed.",
    )
    parser.add_argument(
        "--repository-url", metavar="URL", type=_url, help="the public git repository, for the POM and package.json"
    )
    parser.add_argument("--sign", metavar="KEY", help="sign the files for Maven Central with this GnuPG key")
    return parser


def _url(text: str) -> str:
    url = text.rstrip("/").removesuffix(".git")
    if not _REPOSITORY_URL.fullmatch(url):
        raise argparse.ArgumentTypeError(f"{text!r} is not of the form https://HOST/OWNER/NAME")
    return url


if __name__ == "__main__":
    sys.exit(main())
