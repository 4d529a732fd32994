"""Confines this process for good, with Landlock for files and a seccomp allowlist for all else. Linux only."""

from __future__ import annotations

import ctypes
import errno
import os
import struct
import sys
from functools import cache
from typing import Final

_PR_SET_NO_NEW_PRIVS: Final = 38
_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446  # on every architecture
_ASK_VERSION: Final = 1
_RULE_PATH_BENEATH: Final = 1
_RIGHTS_BY_VERSION: Final = (13, 14, 15)
"""How many rights to files Landlock's first versions know. The third added truncation."""
_SPILL_RIGHTS: Final = 0b100_0001_1011_1110
"""To read, write, truncate, list, create and remove regular files and directories."""

_ALLOW: Final = 0x7FFF0000
_REFUSE: Final = 0x00050000 | errno.EPERM
_MASKED_EQUAL: Final = 7
_ALWAYS: Final = (
    *("read", "pread64", "write", "recvmsg", "recvfrom", "sendto", "close", "lseek", "fstat"),
    *("brk", "mmap", "mremap", "munmap", "mprotect", "madvise", "futex", "sched_yield", "getrandom", "getcpu"),
    *("clock_gettime", "gettimeofday", "clock_nanosleep", "nanosleep", "getpid", "gettid"),
    *("rt_sigaction", "rt_sigprocmask", "rt_sigreturn", "restart_syscall", "exit", "exit_group"),
)
_TO_SPILL: Final = (
    *("pwrite64", "ftruncate", "fsync", "getdents64", "stat", "lstat", "newfstatat", "access", "faccessat", "statfs"),
    *("mkdir", "mkdirat", "rmdir", "unlink", "unlinkat"),
)


class _Comparison(ctypes.Structure):
    """libseccomp's test of an argument."""

    _fields_ = (("at", ctypes.c_uint), ("kind", ctypes.c_int), ("first", ctypes.c_uint64), ("second", ctypes.c_uint64))


_libc: Final = ctypes.CDLL(None, use_errno=True)


@cache
def _seccomp() -> ctypes.CDLL:
    library = ctypes.CDLL("libseccomp.so.2")
    library.seccomp_init.restype = ctypes.c_void_p
    return library


def confine(spill_directory: str) -> str:
    """Forbid all but memory, time, the open descriptors and files in one directory; return why not, if it cannot.

    The process must have one thread, and can start no other.
    """
    if sys.platform != "linux":
        return "the operating system is not Linux"
    try:
        library = _seccomp()
    except OSError:
        return "the library libseccomp.so.2 is not installed"
    try:
        _checked(_libc.prctl(_PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
        _restrict_files(spill_directory)
    except OSError as error:
        return f"the kernel refuses Landlock ({error.strerror}), which needs Linux 5.13"
    try:
        _restrict_calls(library, spills=bool(spill_directory))
    except OSError as error:
        return f"the kernel refuses seccomp ({error.strerror})"
    return ""


def _restrict_files(spill_directory: str) -> None:
    version = _checked(_libc.syscall(_CREATE_RULESET, None, 0, _ASK_VERSION))
    known = (1 << _RIGHTS_BY_VERSION[min(version, len(_RIGHTS_BY_VERSION)) - 1]) - 1
    rules = _checked(_libc.syscall(_CREATE_RULESET, struct.pack("Q", known), 8, 0))
    if spill_directory:
        beneath = os.open(spill_directory, os.O_PATH)
        rule = struct.pack("=Qi", _SPILL_RIGHTS & known, beneath)
        _checked(_libc.syscall(_ADD_RULE, rules, _RULE_PATH_BENEATH, rule, 0))
        os.close(beneath)
    _checked(_libc.syscall(_RESTRICT_SELF, rules, 0))
    os.close(rules)


def _restrict_calls(library: ctypes.CDLL, *, spills: bool) -> None:
    context = ctypes.c_void_p(library.seccomp_init(ctypes.c_uint32(_REFUSE)))

    def allow(name: str, test: _Comparison | None = None) -> None:
        number = library.seccomp_syscall_resolve_name(name.encode())
        tests = (0, None) if test is None else (1, ctypes.byref(test))
        if number >= 0:  # or else this architecture lacks the call
            _succeeded(library.seccomp_rule_add_array(context, ctypes.c_uint32(_ALLOW), number, *tests))

    for name in _ALWAYS + (_TO_SPILL if spills else ()):
        allow(name)
    if spills:
        # Before its third version, Landlock lets any file be truncated while it is opened for reading.
        allow("openat", _Comparison(2, _MASKED_EQUAL, os.O_TRUNC, 0))
    _succeeded(library.seccomp_load(context))


def _checked(result: int) -> int:
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def _succeeded(result: int) -> None:
    if result < 0:
        raise OSError(-result, os.strerror(-result))
