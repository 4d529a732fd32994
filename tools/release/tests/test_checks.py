"""The checks of `./themis release` pass what `./themis package` built, and find each fault that is planted in it."""

from __future__ import annotations

import gzip
import io
import json
import re
import shutil
import subprocess
import tarfile
import tempfile
import zipfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from themis_server import __version__ as VERSION  # noqa: N812 - a constant
from tools import rocks, tree
from tools.package import recipes
from tools.release import __main__ as release
from tools.release import contents, licenses, maven, npm, packages, pypi
from tools.release.packages import Package, PackageError
from tools.release.results import Result

pytestmark = [
    pytest.mark.timeout(900),  # at the lowest priority everything takes its time
    pytest.mark.skipif(not recipes.commit(), reason="releases are made from a git checkout"),
]
with_rocks = pytest.mark.skipif(rocks.obstacle() is not None, reason=f"NOT TESTED: {rocks.obstacle()}")

Changes = Mapping[str, bytes | tuple[str, str] | None]
"""By a pattern for file names: the content of a new file, a text and its replacement, or None to remove the files."""

LICENSE = (tree.ROOT / "LICENSE").read_bytes()
CHANGELOG = f"# Changelog\n\n## [{VERSION}] - 2030-01-31\n\n- News.\n"
URL = "https://git.example.org/owner/themisdb"
SERVER, ROCKS, PYTHON, JS = "themis_server-*.whl", "themis_rocks-*.whl", "themis_python-*.whl", "themis-js-*.tgz"
SDIST, JAR = "themis_python-*.tar.gz", f"themis-java-{VERSION}.jar"
METADATA = r".*\.dist-info/METADATA"


@pytest.fixture(scope="module")
def built() -> list[Package]:
    found = packages.read_all(recipes.DIST)
    assert found, "./themis package makes the packages"
    return found


def one(built: Sequence[Package], pattern: str) -> Package:
    (package,) = (package for package in built if package.path.match(pattern))
    return package


def changed_files(files: Mapping[str, bytes], changes: Changes) -> dict[str, bytes]:
    result = dict(files)
    for pattern, change in changes.items():
        if isinstance(change, bytes):
            result[pattern] = change
            continue
        for name in [name for name in result if re.fullmatch(pattern, name)]:
            if change is None:
                del result[name]
            else:
                result[name] = result[name].replace(change[0].encode(), change[1].encode(), 1)
    assert result != files, f"{changes} changes nothing"
    return result


def changed(package: Package, changes: Changes) -> Package:
    return replace(package, files=changed_files(package.files, changes))


def write_zip(path: Path, files: Mapping[str, bytes]) -> None:
    with zipfile.ZipFile(path, "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)


def written(package: Package, folder: Path) -> Package:
    """Write a wheel or an npm package to disk, for checks that run a program on it."""
    path = folder / package.path.name
    if package.kind == "wheel":
        write_zip(path, package.files)
    else:
        with tarfile.open(path, "w:gz", compresslevel=1) as archive:
            for name, content in package.files.items():
                member = tarfile.TarInfo(f"package/{name}")
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))
    return packages.read(path, package.kind)


def details(results: Sequence[Result], status: str = "FAILED") -> str:
    return "\n".join(detail for result in results if result.status == status for detail in result.details)


def commit_of(built: Sequence[Package]) -> str:
    return str(packages.npm_manifest(one(built, JS).files)["gitHead"])


def common_results(built: Sequence[Package], package: Package, changelog: str = CHANGELOG) -> list[Result]:
    expected = [(package.name, package.kind)]
    return [
        *contents.check([package], expected, VERSION, {"CHANGELOG.md": changelog}, commit_of(built)),
        *licenses.check([package], LICENSE),
    ]


@pytest.fixture
def dist(tmp_path: Path) -> Path:
    """A directory with a copy of the Maven repository, and its unsigned bundle."""
    shutil.copytree(recipes.REPOSITORY, tmp_path / "maven")
    maven.write_bundle(tmp_path, None)
    return tmp_path


# The packages as they are


@with_rocks
def test_the_packages_pass_and_the_owner_is_told_what_to_supply(built: list[Package], dist: Path) -> None:
    results = [result for result in release.check_files(dist, built) if not result.check.startswith("built from")]

    assert details(results) == ""
    for needed in ("pass --repository-url", "pass --sign", "namespace dev.themisdb", "API token", "publish themis-js"):
        assert needed in details(results, "needed")


# All registries


@pytest.mark.parametrize(
    ("pattern", "changes", "fault"),
    [
        (JS, {r".*/version\.js": (VERSION, "0.0.1")}, "version.js says 0.0.1"),
        ("*-sources.jar", {r".*/ClientBuilder\.java": (f'"{VERSION}"', '"0.0.1"')}, "ClientBuilder.java says 0.0.1"),
        (PYTHON, {"themis/commit.txt": b"abc\n"}, "was built from abc"),
        (JS, {"package.json": ('"gitHead"', '"other"')}, "was built from no commit"),
        (JAR, {"META-INF/MANIFEST.MF": ("Source-Commit: ", "Source-Commit: abc")}, "was built from abc"),
        (JS, {".npmrc": b""}, "contains .npmrc"),
        (PYTHON, {"themis/__pycache__/a.pyc": b""}, "contains themis/__pycache__/a.pyc"),
        (PYTHON, {"tests/test_a.py": b""}, "contains tests/test_a.py"),
        (SDIST, {"a.txt": b"-----BEGIN " + b"PRIVATE KEY-----\n" + b"A" * 64}, "a.txt contains a private key"),
        (PYTHON, {".*/LICENSE": None}, "lacks a copy of LICENSE"),
        (JAR, {"META-INF/LICENSE": ("Apache", "Other")}, "lacks a copy of LICENSE"),
        (SERVER, {".*/licenses/protobuf-2.*": None}, "lacks the license of protobuf-2"),
        (SERVER, {".*/sboms/.*": None}, "has no SBOM"),
        (SERVER, {r".*/licenses\.txt\.gz": None}, "lacks the licenses of the console's libraries"),
        (PYTHON, {"themis.libs/libnew-0123abcd.so.1": b""}, "lacks the license of new"),
        pytest.param(ROCKS, {".*/licenses/openssl/.*": None}, "lacks the license of openssl", marks=with_rocks),
        pytest.param(ROCKS, {".*/licenses/rocksdb/.*": None}, "lacks the license of rocksdb", marks=with_rocks),
    ],
)
def test_a_fault_in_the_files_is_found(built: list[Package], pattern: str, changes: Changes, fault: str) -> None:
    assert fault in details(common_results(built, changed(one(built, pattern), changes)))


def test_a_wrong_set_of_packages_is_found(built: list[Package], tmp_path: Path) -> None:
    large = tmp_path / "large.whl"
    with large.open("wb") as file:
        file.truncate(contents.PACKAGE_MB_MAX * 10**6 + 100_000)
    package = replace(one(built, PYTHON), path=large, version="0.0.1")

    assert details(contents.check([package], [("themis-js", "npm")], VERSION, {}, "abc-dirty")).split("\n") == [
        "themis-js (npm) is missing",
        "themis-python (wheel) is not part of a release",
        "large.whl has version 0.0.1",
        "the tree has uncommitted changes; commit or stash them",
        f"large.whl was built from {package.files['themis/commit.txt'].decode().strip()}",
        "large.whl has 20.1 MB",
    ]


@pytest.mark.parametrize(
    ("changelog", "status"),
    [
        (CHANGELOG, "ok"),
        (CHANGELOG.replace("2030-01-31", "unreleased"), "needed"),
        (CHANGELOG.replace(VERSION, "0.0.1"), "FAILED"),
        (CHANGELOG.replace("- News.", "## [0.0.1]\n\n- Old."), "FAILED"),
        ("", "FAILED"),
    ],
)
def test_the_changelog_needs_a_dated_entry(built: list[Package], changelog: str, status: str) -> None:
    results = common_results(built, one(built, PYTHON), changelog)
    assert [result.status for result in results if "changelog" in result.check] == [status]


def test_a_path_of_the_build_machine_is_found_also_when_compressed(built: list[Package]) -> None:
    files = {"a.so": b"\0/build/a.rs\0", "b.js.gz": gzip.compress(b"'/build/b.ts'"), "c.py": b"docs/build/c"}
    package = replace(one(built, PYTHON), files=files)

    found = contents.check_paths([package], [Path("/build")]).details
    assert [detail.partition(": ")[2] for detail in found] == [
        "a.so contains /build/a.rs",
        "b.js.gz contains /build/b.ts",
    ]


def test_a_truncated_package_is_named(built: list[Package], tmp_path: Path) -> None:
    wheel = one(built, PYTHON).path
    (tmp_path / wheel.name).write_bytes(wheel.read_bytes()[:1000])
    with pytest.raises(PackageError, match=f"{wheel.name} is damaged"):
        packages.read_all(tmp_path)


# PyPI


def test_twine_finds_a_description_that_does_not_render(built: list[Package], tmp_path: Path) -> None:
    broken = written(changed(one(built, PYTHON), {METADATA: ("text/markdown", "text/x-rst")}), tmp_path)
    assert re.search(rf"{broken.path.name}: .*\bline \d+", pypi.check_metadata([broken]).details[0])


@pytest.mark.parametrize(
    ("platform", "fault"),
    [
        ("linux_x86_64", "PyPI refuses the tag linux_x86_64"),
        ("any", "contains compiled code"),
        ("manylinux_2_5_x86_64", "needs glibc 2."),
        ("manylinux1_x86_64", "needs glibc 2."),
    ],
)
def test_a_wrong_platform_tag_is_found(built: list[Package], platform: str, fault: str) -> None:
    wheel = replace(one(built, SERVER), path=Path(f"themis_server-{VERSION}-cp311-abi3-{platform}.whl"))
    assert fault in details([pypi.check_platforms([wheel])])


@pytest.mark.parametrize(
    ("requirement", "fault"),
    [
        ("other @ file:///other", "depends on the URL file:///other"),
        ("themis-native", "themis-native, which is not part of this release"),
        ("themis-server", f"pin it to {VERSION}"),
        ("themis-server==0.0.1", f"pin it to {VERSION}"),
    ],
)
def test_a_dependency_that_users_cannot_install_is_found(built: list[Package], requirement: str, fault: str) -> None:
    wheel = changed(one(built, PYTHON), {METADATA: ("Requires-Dist:", f"Requires-Dist: {requirement}\nRequires-Dist:")})
    faults = pypi.check_dependencies([wheel, one(built, SERVER)]).details
    assert fault in "\n".join(detail for detail in faults if detail.startswith(wheel.path.name))


def test_an_incomplete_sdist_is_found(built: list[Package]) -> None:
    wheel, sdist = one(built, PYTHON), one(built, SDIST)

    def faults(source: Package) -> str:
        return details([pypi.check_sdists([wheel, source], {})])

    assert faults(sdist) == ""
    assert "only one of the two wheels has themis/py.typed" in faults(changed(sdist, {r".*/py\.typed": None}))
    assert "README.md" in faults(changed(sdist, {r"README\.md": None}))


# npm


def test_faults_of_the_npm_package_are_found(built: list[Package], tmp_path: Path) -> None:
    package = one(built, JS)
    manifest = packages.npm_manifest(package.files) | {"private": True, "description": ""}
    manifest |= {"scripts": {"postinstall": "true"}, "dependencies": {"near": "file:../near", "far": "^1.0.0"}}
    changes: Changes = {"package.json": json.dumps(manifest).encode(), r"README\.md|.*/index\.d\.ts": None}

    linted, publishable, *_ = npm.check([written(changed(package, changes), tmp_path)])

    assert "index.d.ts" in details([linted])
    assert publishable.details == (
        "themis-js is marked private",
        "themis-js has no description",
        "themis-js has no README.md",
        "themis-js runs a postinstall script on its users' machines",
        "themis-js takes near from file:../near, not from the registry",
    )


# Maven Central


def change_bundle(dist: Path, changes: Changes) -> None:
    write_zip(dist / maven.BUNDLE, changed_files(packages.zip_members(dist / maven.BUNDLE), changes))


@pytest.mark.parametrize(
    ("changes", "fault"),
    [
        ({r".*\.pom": None}, "has 0 POMs"),
        ({r".*\.pom": ("<name>The ThemisDB authors</name>", "")}, "the POM has no developers/developer/name"),
        ({r".*\.pom": ("</jackson.version>", "-SNAPSHOT</jackson.version>")}, "names the snapshot version"),
        ({r".*\.pom": ("<properties>", "<repositories/><properties>")}, "names other repositories"),
        ({r".*-sources\.jar": None}, "-sources.jar is missing"),
        ({r".*-javadoc\.jar": None}, "-javadoc.jar is missing"),
        ({r".*\.pom": ("Java SDK", "Other SDK")}, ".pom.sha1 is missing or wrong"),
        ({r".*-sources\.jar\.md5": None}, "-sources.jar.md5 is missing or wrong"),
        ({"maven-metadata.xml": b""}, "maven-metadata.xml does not belong in the bundle"),
    ],
)
def test_a_fault_in_the_bundle_is_found(dist: Path, changes: Changes, fault: str) -> None:
    change_bundle(dist, changes)
    assert fault in details(maven.check(dist))


def test_a_javadoc_jar_without_pages_is_found(dist: Path) -> None:
    write_zip(next(dist.rglob("*-javadoc.jar")), {"README": b""})
    maven.write_bundle(dist, None)
    assert "contains no index.html" in details(maven.check(dist))


def test_the_repository_url_reaches_the_pom_and_the_manifest(built: list[Package], dist: Path, tmp_path: Path) -> None:
    pom = recipes.described_pom((tree.JAVA / "pom.xml").read_text(encoding="utf-8"), "abc", URL)
    next(dist.rglob("*.pom")).write_text(pom, encoding="utf-8")
    maven.write_bundle(dist, None)
    package = one(built, JS)
    manifest = recipes.described_manifest(package.files["package.json"].decode(), "abc", URL)

    results = npm.check([written(changed(package, {"package.json": manifest.encode()}), tmp_path)])

    assert details(results) == ""
    assert "--repository-url" not in details([*results, *maven.check(dist)], "needed")


@pytest.fixture
def key(monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """A GnuPG key in a keyring of its own, whose path is short enough for the agent's socket."""
    with tempfile.TemporaryDirectory(prefix="gpg-") as home:
        monkeypatch.setenv("GNUPGHOME", home)
        name = "test@example.org"
        subprocess.run(["gpg", "--batch", "--passphrase", "", "--quick-generate-key", name, "ed25519"], check=True)
        yield name
        subprocess.run(["gpgconf", "--kill", "gpg-agent"], check=True)


@pytest.mark.skipif(shutil.which("gpg") is None, reason="NOT TESTED: GnuPG is not installed")
def test_a_key_signs_every_artifact(dist: Path, key: str) -> None:
    def signatures() -> Result:
        return next(result for result in maven.check(dist) if result.check == "signatures")

    with pytest.raises(PackageError, match="the key 'unknown'"):
        maven.write_bundle(dist, "unknown")
    maven.write_bundle(dist, key)
    assert details(maven.check(dist)) == ""
    assert signatures().status == "ok"

    change_bundle(dist, {r".*\.pom": ("Java SDK", "Other SDK"), r".*-sources\.jar\.asc": None})
    assert [re.findall(rf"-{VERSION}(\S+) is missing or wrong", fault) for fault in signatures().details] == [
        [".pom.asc"],
        ["-sources.jar.asc"],
    ]


# The command


def test_publishing_commands_are_printed_only_if_nothing_failed(
    built: list[Package], capsys: pytest.CaptureFixture[str]
) -> None:
    results = [Result("npm", "account", "needed", ("a login",))]
    assert release.report(results, built) == 0
    printed = capsys.readouterr().out
    assert all(f"dist/{package.path.name}" in printed for package in built if package.kind != "jar")

    assert release.report([*results, Result("npm", "manifest", "FAILED", ("it is private",))], built) == 1
    printed = capsys.readouterr().out
    assert "it is private" in printed
    assert "dist/" not in printed


@pytest.mark.parametrize("url", ["git@example.org:a/b", "https://example.org", "https://example.org/<a>"])
def test_a_malformed_repository_url_is_refused(url: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        release.main(["--repository-url", url])
    assert "is not of the form https://HOST/OWNER/NAME" in capsys.readouterr().err
