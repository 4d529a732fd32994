"""Signs and bundles themis-java for Maven Central, and checks the bundle against Central's requirements."""

from __future__ import annotations

import hashlib
import tempfile
import zipfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from xml.etree import ElementTree

from tools.release.packages import PackageError, zip_members
from tools.release.results import Result, judge, program_faults

BUNDLE = "maven-central-bundle.zip"
_SCOPE = "Maven Central"
_ARTIFACTS = (".pom", ".jar", "-sources.jar", "-javadoc.jar")
_CONTENT = {".jar": ".class", "-sources.jar": ".java", "-javadoc.jar": "index.html"}
_FIELDS = ("groupId", "artifactId", "version", "name", "description")
_NESTED_FIELDS = ("licenses/license/name", "licenses/license/url", "developers/developer/name")
_REPOSITORY_FIELDS = ("url", "scm/url", "scm/connection", "scm/developerConnection")


def write_bundle(dist: Path, key: str | None) -> None:
    """Zip the artifacts in `dist/maven`, signed first if a GnuPG key is named; raises `PackageError`."""
    repository = dist / "maven"
    with zipfile.ZipFile(dist / BUNDLE, "w", zipfile.ZIP_DEFLATED) as bundle:
        for folder in {pom.parent for pom in repository.rglob("*.pom")}:
            if key is not None:
                _sign(folder, key)
            for file in sorted(folder.iterdir()):
                bundle.write(file, file.relative_to(repository))


def _sign(folder: Path, key: str) -> None:
    for file in (*folder.glob("*.pom"), *folder.glob("*.jar")):
        command = ["gpg", "--yes", "--armor", "--detach-sign", "--local-user", key, str(file)]
        for fault in program_faults(f"{file.name} cannot be signed with the key {key!r}", command):
            raise PackageError(fault)


def check(dist: Path) -> list[Result]:
    """Check the bundle, which is what would be uploaded."""
    files = zip_members(dist / BUNDLE)
    poms = [name for name in files if name.endswith(".pom")]
    if len(poms) != 1:
        return [judge(_SCOPE, "bundle", [f"{BUNDLE} has {len(poms)} POMs instead of one"])]
    project = ElementTree.fromstring(files[poms[0]])
    group, artifact, version = (_text(project, field) for field in _FIELDS[:3])
    stem = f"{group.replace('.', '/')}/{artifact}/{version}/{artifact}-{version}"
    present = [stem + ending for ending in _ARTIFACTS if stem + ending in files]
    unlinked = [field for field in _REPOSITORY_FIELDS if not _text(project, field)]
    signed = any(name.endswith(".asc") for name in files)
    return [
        judge(_SCOPE, "the POM has name, description, licenses and developers", _pom_faults(project)),
        judge(_SCOPE, "the POM has url and scm", (), ["pass --repository-url"] if unlinked else []),
        judge(_SCOPE, "the bundle has the POM, classes, sources and javadoc", _artifact_faults(dist, files, stem)),
        judge(_SCOPE, "MD5 and SHA-1 checksums", _checksum_faults(files, present)),
        judge(_SCOPE, "signatures", _signature_faults(files, present))
        if signed
        else judge(_SCOPE, "signatures", (), ["pass --sign with a GnuPG key"]),
        judge(_SCOPE, "account", (), [f"the verified namespace {group}, a token, and the public key on a key server"]),
    ]


def _text(element: ElementTree.Element, path: str) -> str:
    return element.findtext("/".join(f"{{*}}{part}" for part in path.split("/")), "").strip()


def _pom_faults(project: ElementTree.Element) -> Iterator[str]:
    yield from (f"the POM has no {field}" for field in (*_FIELDS, *_NESTED_FIELDS) if not _text(project, field))
    for snapshot in (element.text for element in project.iter() if (element.text or "").endswith("-SNAPSHOT")):
        yield f"the POM names the snapshot version {snapshot}"
    if project.find("{*}repositories") is not None:
        yield "the POM names other repositories; all dependencies have to be on Central"


def _artifact_faults(dist: Path, files: Mapping[str, bytes], stem: str) -> Iterator[str]:
    for ending in _ARTIFACTS:
        name = stem + ending
        if name not in files:
            yield f"{name} is missing"
        elif ending in _CONTENT and not any(
            member.endswith(_CONTENT[ending]) for member in zip_members(dist / "maven" / name)
        ):
            yield f"{name} contains no {_CONTENT[ending]} file"
    allowed = {stem + ending + extra for ending in _ARTIFACTS for extra in ("", ".md5", ".sha1", ".asc")}
    yield from (f"{name} does not belong in the bundle" for name in sorted(files.keys() - allowed))


def _checksum_faults(files: Mapping[str, bytes], artifacts: list[str]) -> Iterator[str]:
    for name in artifacts:
        for algorithm in ("md5", "sha1"):
            digest = hashlib.new(algorithm, files[name], usedforsecurity=False).hexdigest()
            if files.get(f"{name}.{algorithm}", b"").strip() != digest.encode():
                yield f"{name}.{algorithm} is missing or wrong"


def _signature_faults(files: Mapping[str, bytes], artifacts: list[str]) -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="themis-signatures-") as directory:
        content, signature = Path(directory, "content"), Path(directory, "content.asc")
        for name in artifacts:
            content.write_bytes(files[name])
            signature.write_bytes(files.get(f"{name}.asc", b""))
            verify = ["gpg", "--batch", "--no-auto-key-retrieve", "--verify", str(signature), str(content)]
            yield from program_faults(f"{name}.asc is missing or wrong", verify)
