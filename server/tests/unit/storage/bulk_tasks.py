"""Tasks for the tests of bulk workers, which import this module."""

from __future__ import annotations

import os
import resource
import signal


def identify(workspace):
    return os.getpid(), os.nice(0)


def export(workspace):
    return workspace.runs.write("run", workspace.state().scan(b"E1", b"E2"))


def build(info, workspace):
    batches = ([(b"E2" + key[2:], value) for key, value in rows] for rows in workspace.runs.read("run", info))
    return workspace.build_load("load", batches)


def hang(workspace):
    with workspace.runs.create("unfinished"):
        workspace.runs.write("began", [])
        signal.pause()


def limit_files(size_bytes, workspace):
    resource.setrlimit(resource.RLIMIT_FSIZE, (size_bytes, resource.RLIM_INFINITY))
