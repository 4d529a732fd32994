"""What the log of an encrypted node leaves out. The switch lasts as long as its process, so each case gets one."""

from __future__ import annotations

import subprocess
import sys

import pytest

pytestmark = pytest.mark.medium

PROGRAM = """
import asyncio, errno, logging, sys, threading, warnings
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.observability import confidential, log
from themis_server.storage.errors import CorruptionError

handler, own = log.configure(format="json"), log.get_logger("themis_server.test")
if sys.argv[1] == "hide":
    confidential.hide_user_data()

def secret(place):
    return "-".join(["leak", place])

def fail(place):
    raise KeyError(secret(place))

class Doomed:
    def __del__(self):
        fail("finalizer")

async def call_back():
    asyncio.get_running_loop().call_soon(fail, secret("callback"))
    await asyncio.sleep(0)

try:
    try:
        fail("cause")
    except KeyError as cause:
        members = [ThemisServerError(ErrorCode.QUERY_INVALID, secret("member")), OSError(errno.EIO, "bad sector")]
        raise ExceptionGroup(secret("group"), [*members, CorruptionError("bad checksum")]) from cause
except ExceptionGroup as error:
    own.error("failed", exc=error)
own.warning("described", why=confidential.describe_error(OSError(secret("why"))))
own.warning("quoted", text=confidential.user_text(secret("text")))
logging.getLogger("library").error("cannot parse %s", secret("library"))
warnings.warn(f"odd value {secret('warning')!r}")
asyncio.run(call_back())
thread = threading.Thread(target=fail, args=["thread"])
thread.start()
thread.join()
Doomed()
handler.flush()
fail("main")
"""
PLACES = {"cause", "member", "group", "why", "text", "library", "warning", "callback", "thread", "finalizer", "main"}


@pytest.mark.parametrize(("mode", "leaks"), [("show", PLACES), ("hide", set())])
def test_errors_quote_user_data_only_on_a_plaintext_node(mode: str, leaks: set[str]) -> None:
    output = subprocess.run([sys.executable, "-c", PROGRAM, mode], capture_output=True, text=True, check=False).stderr

    assert {place for place in PLACES if f"leak-{place}" in output} == leaks
    assert output.count("in fail") == 5
    for useful in ("KeyError", "bad sector", "bad checksum", "cannot parse", "Exception in callback"):
        assert useful in output
