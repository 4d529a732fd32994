"""`themis-server recover promote`: has a running standby node take over from a primary site that is lost."""

from __future__ import annotations

import argparse
import secrets
import sys
from typing import Final

import msgspec

from themis_server.cli.output import print_text
from themis_server.polling import poll_blocking
from themis_server.storage.directory import DataDirectoryError, is_in_use
from themis_server.storage.promotion_files import Answer, PromotionFiles, Request

__all__ = ["run"]

_EXIT_FAILURE: Final = 1
_POLL_S: Final = 0.05
_ANSWER_WAIT_S: Final = 60.0
_RESTART_WAIT_S: Final = 600.0


def run(arguments: argparse.Namespace) -> int:
    """Promote the node's site and print what may be lost; without the confirmation flag, only print that."""
    files = PromotionFiles(arguments.data)
    try:
        if not is_in_use(arguments.data):
            return _fail(f"no node runs on {arguments.data}: start the standby nodes, and run the command again")
        answer = _ask(files, Request(secrets.token_hex(8), "promote" if arguments.confirmed else "preview"))
        if answer.status == "started":
            print_text(answer.text)
            answer = _ask(files, Request(secrets.token_hex(8), "outcome"), _RESTART_WAIT_S)
    except (DataDirectoryError, OSError) as error:
        return _fail(str(error))
    if answer.status == "refused":
        return _fail(answer.text)
    print_text(answer.text)
    if answer.status == "possible":
        return _fail("nothing was changed: make sure that the primary site is down, then pass --yes-data-may-be-lost")
    return 0


def _ask(files: PromotionFiles, request: Request, timeout_s: float = _ANSWER_WAIT_S) -> Answer:
    partial = files.request.with_suffix(".partial")

    def ask() -> Answer | None:
        if files.answer.exists():
            answer = msgspec.json.decode(files.answer.read_bytes(), type=Answer)
            if answer.id == request.id:
                files.answer.unlink()
                return answer
        partial.write_bytes(msgspec.json.encode(request))
        partial.chmod(0o644)  # the command may run as root
        partial.replace(files.request)
        return None

    try:
        if (answer := poll_blocking(ask, _POLL_S, timeout_s)) is not None:
            return answer
    finally:
        files.request.unlink(missing_ok=True)
    raise TimeoutError(f"the node has not answered within {timeout_s:.0f} s: read its log, and run the command again")


def _fail(message: str) -> int:
    print(f"themis-server: {message}", file=sys.stderr)
    return _EXIT_FAILURE
