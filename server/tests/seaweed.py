"""A real S3 server for tests: SeaweedFS from conda-forge, on the loopback address.

Installing it takes a while, so `python -m server.tests.seaweed` does that before the tests.
"""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Final

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

from benchmarks.peers import conda
from benchmarks.peers.peer import PeerMissingError
from tools import ports
from tools.waiting import wait_for

BUCKET: Final = "backups"
SECRET: Final = "secret-of-the-tests"
_KEY: Final = "tests"
_PROGRAMS: Final = Path(__file__).parents[2] / ".cache" / "bench" / "programs"
_HOST: Final = "127.0.0.1"


def _program() -> Path:
    return conda.installed(_PROGRAMS, "seaweedfs", ["seaweedfs=4.18"]) / "weed"


def use_only(port: int, patch: pytest.MonkeyPatch) -> None:
    """Make a local port the only thing that this process and its children know of AWS."""
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        patch.delenv(name)
    for name, value in {
        "AWS_ENDPOINT_URL": f"http://{_HOST}:{port}",
        "AWS_ACCESS_KEY_ID": _KEY,
        "AWS_SECRET_ACCESS_KEY": SECRET,
        "AWS_DEFAULT_REGION": "us-east-1",
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_CONFIG_FILE": os.devnull,
        "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
        "BOTO_CONFIG": os.devnull,
        "no_proxy": _HOST,
    }.items():
        patch.setenv(name, value)


@contextlib.contextmanager
def running(directory: Path, patch: pytest.MonkeyPatch) -> Iterator[None]:
    """Run it with an empty bucket, for `use_only`."""
    try:
        program = _program()
    except PeerMissingError as missing:
        pytest.skip(str(missing))
    port = ports.single()
    use_only(port, patch)
    directory.mkdir()
    identity = {"name": _KEY, "credentials": [{"accessKey": _KEY, "secretKey": SECRET}], "actions": ["Admin"]}
    (directory / "s3.json").write_text(json.dumps({"identities": [identity]}))
    command = [str(program), "server", "-dir=.", f"-ip={_HOST}", f"-ip.bind={_HOST}", "-master.telemetry=false"]
    command += ["-master.volumeSizeLimitMB=16", "-volume.max=20", "-volume.minFreeSpace=0", "-master.raftHashicorp"]
    command += ["-s3", "-s3.config=s3.json", f"-s3.port={port}", f"-s3.port.grpc={ports.single()}"]
    command += ["-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"]
    for part in ("master", "volume", "filer"):
        command += [f"-{part}.port={ports.single()}", f"-{part}.port.grpc={ports.single()}"]
    with (directory / "log").open("wb") as log:
        process = subprocess.Popen(command, cwd=directory, stdout=log, stderr=log)
    try:
        client = boto3.Session().client("s3", config=Config(retries={"total_max_attempts": 1}))

        def is_ready() -> bool:
            assert process.poll() is None, (directory / "log").read_text()[-2000:]
            with contextlib.suppress(BotoCoreError, ClientError):
                if not client.list_buckets()["Buckets"]:
                    client.create_bucket(Bucket=BUCKET)
                return bool(client.put_object(Bucket=BUCKET, Key="ready", Body=b"yes"))
            return False

        wait_for(is_ready, "SeaweedFS to take objects", 90, 0.2)
        yield
    finally:
        process.kill()
        process.wait()


if __name__ == "__main__":
    with contextlib.suppress(PeerMissingError):  # the tests that need it say so
        _program()
