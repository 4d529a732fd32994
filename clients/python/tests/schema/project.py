"""Runs `themis schema` and `themis migrate` on a directory of files."""

from __future__ import annotations

import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from themis import ThemisClient
from themis_cli.main import main
from themis_cli.schema import file_format, staged_change


class Project:
    """A directory of files, and the namespace that they are applied to."""

    def __init__(self, db: ThemisClient, url: str, root: Path, capsys: pytest.CaptureFixture[str]) -> None:
        self.db, self.root, self._capsys = db, root, capsys
        self._flags = ["--url", url, "--namespace", db.namespace]

    def write(self, name: str, text: str) -> str:
        (self.root / name).write_text(text, encoding="utf-8")
        return str(self.root / name)

    def run(self, *arguments: str, status: int = 0) -> str:
        returned, output = main([*arguments, *self._flags]), "".join(self._capsys.readouterr())
        assert returned == status, output
        return output.replace(f"{self.root}/", "")

    def schema(self, action: str, text: str, *flags: str, status: int = 0) -> str:
        return self.run("schema", action, self.write("s.yaml", text), *flags, status=status)

    def migrate(self, *flags: str, status: int = 0) -> str:
        return self.run("migrate", str(self.root), *flags, status=status)

    def log(self) -> list[str]:
        return sorted(self.db.query("FOR l IN log RETURN l.step"))

    @contextmanager
    def deployment(self, *flags: str) -> Iterator[subprocess.Popen[str]]:
        command = [str(Path(sys.executable).with_name("themis")), "migrate", str(self.root), *flags, *self._flags]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            try:
                yield process
            finally:
                process.kill()

    @contextmanager
    def stuck_deployment(self) -> Iterator[subprocess.Popen[str]]:
        """A run that is in the statement `SLOW`. A later run passes that quickly."""
        self.db.collection("gate").put("pause", {"s": 60})
        with self.deployment("--lease", "1") as process:
            until(self._is_stuck)
            yield process
        self.db.collection("gate").delete("pause")

    def _is_stuck(self) -> bool:
        record = self.db.get("document", "_migrations", "2") or {}
        return any(
            one.namespace == self.db.namespace
            and "SLEEP" in one.query
            and ("_migrations" in one.query or one.query_id == record.get("query_id"))
            for one in self.db.running_queries().items
        )


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


@pytest.fixture
def project(endpoint: str, namespace: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Iterator[Project]:
    with ThemisClient(endpoint, namespace=namespace) as db:
        yield Project(db, endpoint, tmp_path, capsys)


@pytest.fixture(params=["whole", "split"])
def server(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> str:
    """With `split`, a plan takes as many schema changes as it can."""
    if request.param == "split":
        monkeypatch.setattr(file_format, "is_atomic", lambda _: False)
        monkeypatch.setattr(staged_change, "in_parts", lambda groups, change: [change([one]) for one in groups])
    return str(request.param)
