"""Each SDK whose toolchain is installed passes a few conformance cases, on a scripted server and on a real node."""

import json
import shlex
import subprocess
import sys

import pytest

from server.tests.process import Fleet
from tools import conformance, machine, sdks

# None of these depends on timing.
_CASES = (
    "scenarios/conditions/",
    "live/queries/groups-are-counted",
    "live/queries/values-go-there-and-back",
    "live/queries/what-a-query-wrote-an-entity-call-reads",
    "live/transactions/writes-of-several-collections-are-one-request",
    "live/transactions/a-changed-read-runs-the-function-again",
)


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("conformance")) as fleet:
        yield fleet.start()
    fleet.check_logs()


@pytest.mark.timeout(1800)  # the first run downloads and builds
@pytest.mark.parametrize("sdk", sdks.SDKS)
def test_an_sdk_passes_the_smoke_cases(sdk, node, tmp_path):
    if missing := machine.missing(machine.examine(sdks.needs([sdk]))):
        pytest.skip(f"the {sdk} SDK needs {' and '.join(tool.name for tool in missing)}; see ./themis doctor")
    sdks.ensure([sdk])
    report = tmp_path / "report.json"
    command = [sys.executable, "-m", "themis_conformance", "run", "--quiet", "--adapters-only", "--jobs=1"]
    command += [f"--server={node.endpoint}", f"--adapter={sdk}={shlex.join(conformance.adapter(sdk))}"]
    command += [f"--json={report}", *(f"--filter={case}" for case in _CASES)]

    done = subprocess.run(command, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stdout + done.stderr
    passed = [result["case"] for result in json.loads(report.read_text())["results"] if result["status"] == "passed"]
    assert [case for case in _CASES if not any(name.startswith(case) for name in passed)] == []
