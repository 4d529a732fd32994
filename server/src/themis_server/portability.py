"""What the server needs from Linux, each with a fallback for other Unix systems.

No other module reads /proc or /sys, or makes a system call that only Linux has. The fallbacks are tested on Linux with
those facilities hidden. Encryption at rest has none, because decrypted data must not reach a disk.
"""

from __future__ import annotations

import ctypes
import errno
import fcntl
import ipaddress
import os
import re
import resource
import signal
import socket
import struct
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import IO, Any, Final, Literal, NamedTuple

_SELF: Final = Path("/proc/self")
_IS_LINUX: Final = os.uname().sysname == "Linux"
HAS_PROC: Final = _IS_LINUX and (_SELF / "statm").exists()
ELAPSED_CLOCK: Final = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
"""A monotonic clock, which includes suspended time where the system has such a one."""

# Files

_ZEROS_BYTES: Final = 1 << 20


def sync_file(descriptor: int) -> None:
    """Make a file or a directory durable; raises `OSError`."""
    if hasattr(fcntl, "F_FULLFSYNC"):  # on macOS, fsync leaves the data in the drive's cache
        try:
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
        except OSError as error:
            if error.errno not in (errno.ENOTSUP, errno.ENOTTY, errno.EINVAL):
                raise
        else:
            return
    os.fsync(descriptor)


def sync_path(path: Path) -> None:
    """Make a file, or the names in a directory, durable; raises `OSError`."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        sync_file(descriptor)
    finally:
        os.close(descriptor)


def sync_data(descriptor: int) -> None:
    """Like `sync_file`, but may leave out the file's timestamps."""
    getattr(os, "fdatasync", sync_file)(descriptor)


def allocate(descriptor: int, size: int) -> None:
    """Give an empty file `size` zero bytes, and the disk space for them; raises `OSError`."""
    if hasattr(os, "posix_fallocate"):
        os.posix_fallocate(descriptor, 0, size)
        return
    written = 0
    while written < size:
        written += os.pwrite(descriptor, bytes(min(size - written, _ZEROS_BYTES)), written)


def anonymous_file(name: str) -> IO[bytes]:
    """Return a file without a path, in memory where possible."""
    return os.fdopen(os.memfd_create(name), "w+b") if hasattr(os, "memfd_create") else tempfile.TemporaryFile()


def memory_file(name: str) -> int:
    """Return the descriptor of a file that never reaches a disk, and has a `shared_path`; raises `OSError`."""
    if not HAS_PROC:
        raise OSError(errno.ENOSYS, "encryption at rest needs Linux, with /proc mounted")
    return os.memfd_create(name)


def shared_path(descriptor: int) -> Path:
    """Return where other processes can open a `memory_file` of this one."""
    return _SELF.resolve() / "fd" / str(descriptor)


# Processes

_NICENESS: Final = 5
"""Added to the node's niceness, so that point reads and writes do not wait for scans and compactions.

These keep a quarter of a saturated core. With SCHED_IDLE they would starve beside any busy process, and only a
privileged one can raise a priority again.
"""
_TIME_SLICE_NS: Final = 100_000_000
"""The requested time slice (Linux 6.12). Tasks with a shorter slice, such as the node, preempt a running worker."""
_SCHED_ATTR: Final = struct.Struct("=IIQiIQQQ")
"""`struct sched_attr`: size, policy, flags, niceness, priority, and three times, the first being the time slice."""
_KEEP_POLICY: Final = 0x08
"""Workers inherit the node's scheduling policy, such as SCHED_BATCH."""
_SCHED_SETATTR: Final = {"x86_64": 314, "aarch64": 274}
"""The system call number; the C library has no wrapper for it."""
_OOM_SCORE_ADJ: Final = 500
"""Makes the kernel's OOM killer prefer workers (range -1000 to 1000). It is added to that of a Kubernetes pod."""
_PR_SET_PDEATHSIG: Final = 1
_PARENT_POLL_S: Final = 0.5


def lower_priority(thread: int = 0) -> None:
    """Give a thread, or else the caller and its children, a lower CPU priority than the caller has."""
    os.setpriority(os.PRIO_PROCESS, thread, os.getpriority(os.PRIO_PROCESS, 0) + _NICENESS)
    call = _SCHED_SETATTR.get(os.uname().machine)
    if _IS_LINUX and call is not None:
        nice = os.getpriority(os.PRIO_PROCESS, thread)
        attributes = _SCHED_ATTR.pack(_SCHED_ATTR.size, 0, _KEEP_POLICY, nice, 0, _TIME_SLICE_NS, 0, 0)
        ctypes.CDLL(None).syscall(call, thread, attributes, 0)  # older kernels reject it, or apply only the niceness


def threads_named(name: str) -> list[int]:
    """Return the threads of this process that have a name; none where that cannot be told."""
    threads = (_SELF / "task").iterdir() if HAS_PROC else ()
    return [int(thread.name) for thread in threads if _lines(thread / "comm") == [name]]


def die_with(parent: int) -> None:
    """End this process when its parent exits."""
    if _IS_LINUX:
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
    else:
        threading.Thread(target=_watch_parent, args=(parent,), name="parent-watch", daemon=True).start()
    if os.getppid() != parent:  # the parent has already exited
        os._exit(0)


def _watch_parent(parent: int) -> None:
    while os.getppid() == parent:
        time.sleep(_PARENT_POLL_S)
    os._exit(0)


def raise_oom_score() -> None:
    """Have the kernel kill this process before the node if the machine runs out of memory."""
    with suppress(OSError):
        score = _SELF / "oom_score_adj"
        score.write_text(f"{min(max(int(score.read_text()), 0) + _OOM_SCORE_ADJ, 1000)}")


def open_descriptors() -> int | None:
    """Return how many files this process has open; None if that is unknown."""
    try:
        return len(os.listdir(_SELF / "fd" if HAS_PROC else "/dev/fd")) - 1  # the listing holds one itself
    except OSError:
        return None


def start_time_s() -> float:
    """Return when this process started, in seconds since 1970; the current time if that is unknown."""
    if not HAS_PROC:
        return time.time()
    # Field 22 is the start in clock ticks since boot; the name in field 2 may contain anything, so cut behind it.
    ticks = int((_SELF / "stat").read_text().rpartition(")")[2].split()[19])
    return time.time() - time.clock_gettime(ELAPSED_CLOCK) + ticks / os.sysconf("SC_CLK_TCK")


# Memory

_PAGE_BYTES: Final = resource.getpagesize()
_KIB: Final = 1024
_MAXRSS_UNIT_BYTES: Final = 1 if sys.platform == "darwin" else _KIB
_PROC_READ_BYTES: Final = 4096
_RESET_PEAK: Final = b"5"
_LIMIT_FILES: Final = ("memory.max", "memory.high", "memory.limit_in_bytes")
_CPU_LIMIT_FILES: Final = ("cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us")
_CGROUP_MOUNT: Final = re.compile(r"(?:\S+ ){3}(?P<root>\S+) (?P<point>\S+) .* - cgroup(?P<v2>2)? \S+ (?P<options>\S+)")
_M_TRIM_THRESHOLD: Final = -1
_M_MMAP_THRESHOLD: Final = -3
_M_ARENA_MAX: Final = -8
_ARENAS_MAX: Final = 2
"""More would hardly reduce contention: most allocations are made under the GIL."""
_MMAP_BYTES_MIN: Final = 2 << 20
"""Above the size of a request body, of a RocksDB memtable block and of most other buffers, which stay in the heap."""


def limit_retained_memory() -> None:
    """Limit the free memory that glibc keeps; call before starting threads.

    By default each thread gets an arena that stays near its own peak size, so a process grows as its threads take turns
    at large tasks. And once a large block has been freed, blocks of up to that size stay in the arenas too.
    Calling malloc_trim instead would stall the node for 30 ms or more per GiB of fragmented heap.
    """
    libc = ctypes.CDLL(None)
    if _IS_LINUX and hasattr(libc, "mallopt"):
        libc.mallopt(_M_ARENA_MAX, _ARENAS_MAX)
        libc.mallopt(_M_MMAP_THRESHOLD, _MMAP_BYTES_MIN)
        libc.mallopt(_M_TRIM_THRESHOLD, 2 * _MMAP_BYTES_MIN)


class MemoryUsage(NamedTuple):
    """Memory of a process, in bytes."""

    resident: int
    anonymous: int
    """The resident memory that no file backs."""
    data: int
    """The private data segment, which is what RLIMIT_DATA limits."""
    virtual: int


def memory_of(pid: int | Literal["self"]) -> MemoryUsage:
    """Return the memory of a process; zeros if it has exited, or without /proc."""
    try:
        return _parse_statm(Path(f"/proc/{pid}/statm").read_bytes())
    except (OSError, ValueError):
        return MemoryUsage(0, 0, 0, 0)


def _parse_statm(statm: bytes) -> MemoryUsage:
    virtual, resident, shared, _, _, data, _ = [int(pages) * _PAGE_BYTES for pages in statm.split()]
    return MemoryUsage(resident, resident - shared, data, virtual)


class MemoryMeter:
    """Measures this process. Without /proc, every figure is the most that it has ever had resident."""

    def __init__(self) -> None:
        if HAS_PROC:
            # Kept open: a read takes 1 us, an open 30 us.
            self._statm = os.open(_SELF / "statm", os.O_RDONLY)
            self._status = os.open(_SELF / "status", os.O_RDONLY)
            self._clear = os.open(_SELF / "clear_refs", os.O_WRONLY)

    def usage(self) -> MemoryUsage:
        """Return the current usage."""
        if HAS_PROC:
            return _parse_statm(os.pread(self._statm, _PROC_READ_BYTES, 0))
        peak = self.peak_bytes()
        return MemoryUsage(peak, peak, peak, peak)

    def reset_peak(self) -> None:
        """Start a new peak measurement."""
        if HAS_PROC:
            with suppress(OSError):
                os.write(self._clear, _RESET_PEAK)

    def peak_bytes(self) -> int:
        """Return the most resident memory since `reset_peak`."""
        if not HAS_PROC:
            return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * _MAXRSS_UNIT_BYTES
        _, found, rest = os.pread(self._status, _PROC_READ_BYTES, 0).partition(b"VmHWM:")
        return int(rest.split(maxsplit=1)[0]) * _KIB if found else 0


def machine_memory_bytes(root: Path = Path("/")) -> int:
    """Return the machine's memory, or the lowest limit of this process's control groups (v1 or v2) if that is less."""
    return min([_physical_bytes(), *memory_limits(root).values()])


def cpu_limit(root: Path = Path("/")) -> float:
    """Return the cores that this process's control groups (v1 or v2) allow; infinity without a limit."""
    cores = float("inf")
    for group in _control_groups(root, "cpu"):
        fields = [field for name in _CPU_LIMIT_FILES for line in _lines(group / name) for field in line.split()]
        if len(fields) == 2 and fields[0].isdecimal():  # no quota is `max` or -1
            cores = min(cores, int(fields[0]) / int(fields[1]))
    return cores


def memory_limits(root: Path = Path("/")) -> dict[Path, int]:
    """Return those of this process's control groups that allow less than the machine has, with their limits."""
    limits = {}
    for group in _control_groups(root, "memory"):
        found = [line for name in _LIMIT_FILES for line in _lines(group / name)]
        # In v1 this includes the limits of ancestors that a container cannot see.
        found += [line.removeprefix("hierarchical_memory_limit ") for line in _lines(group / "memory.stat")]
        if lower := [int(text) for text in found if text.isdecimal() and int(text) < _physical_bytes()]:
            limits[group] = min(lower)
    return limits


def unreclaimable_bytes(group: Path) -> int:
    """Return the memory of a control group that is not page cache, and that the kernel therefore cannot drop."""
    sizes = dict([line.split() for line in _lines(group / "memory.stat")])
    # In v1, `shmem` is the part of `total_shmem` that is not in a descendant.
    names = ("total_rss", "total_shmem") if "total_rss" in sizes else ("anon", "shmem")
    return sum([int(sizes.get(name, 0)) for name in names])


def leaf_descendants(pid: int) -> dict[int, int]:
    """Return the descendants of a process that have no children, each with its anonymous memory in bytes."""
    children: dict[int, list[int]] = {}
    for stat in _SELF.parent.glob("[0-9]*/stat"):
        if fields := "".join(_lines(stat)).rpartition(")")[2].split():
            children.setdefault(int(fields[1]), []).append(int(stat.parent.name))
    leaves, pending = {}, children.pop(pid, [])
    while pending:
        if below := children.pop(child := pending.pop(), None):
            pending += below
            continue
        with suppress(OSError):  # it has ended
            leaves[child] = _parse_statm((_SELF.parent / str(child) / "statm").read_bytes()).anonymous
    return leaves


def _physical_bytes() -> int:
    return os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")


def _control_groups(root: Path, controller: str) -> Iterator[Path]:
    """Yield the directories of this process's control groups for a controller, and of their visible ancestors."""
    own: dict[str, str] = {}
    for line in _lines(root / "proc/self/cgroup"):
        _, controllers, path = line.split(":", 2)
        own |= dict.fromkeys(controllers.split(","), path)
    mounts = {"/sys/fs/cgroup": ("", "/"), f"/sys/fs/cgroup/{controller}": (controller, "/")}
    for line in _lines(root / "proc/self/mountinfo"):
        if (mount := _CGROUP_MOUNT.match(line)) and (mount["v2"] or controller in mount["options"].split(",")):
            mounts[mount["point"]] = ("" if mount["v2"] else controller, mount["root"])
    for point, (hierarchy, mounted) in mounts.items():
        group = Path(own.get(hierarchy, "/"))
        below = group.relative_to(mounted) if group.is_relative_to(mounted) else Path()
        for ancestor in (below, *below.parents):
            yield root / point.lstrip("/") / ancestor


def _lines(path: Path) -> list[str]:
    try:
        return os.fsdecode(path.read_bytes()).splitlines()
    except OSError:  # which files exist depends on the kernel and the container
        return []


# Network

_SIOCGIFADDR: Final = 0x8915 if _IS_LINUX else 0xC0206921
"""The second is the number on macOS and FreeBSD, whose response has the address at the same offset."""
_GLOBAL_SCOPE: Final = "00"


def interface_addresses() -> list[str]:
    """Return this machine's addresses, first that of the default route. Without /proc: only IPv4, in any order."""
    default = next((fields[0] for fields in _network_table("route") if fields[1] == "00000000"), "")
    found = []
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
        for name in sorted(_interface_names(), key=lambda name: name != default):
            with suppress(OSError):  # no IPv4 address
                ifreq = fcntl.ioctl(sock, _SIOCGIFADDR, struct.pack("256s", name.encode()[:15]))
                found.append(socket.inet_ntoa(ifreq[20:24]))
    ipv6 = [fields[0] for fields in _network_table("if_inet6") if fields[3] == _GLOBAL_SCOPE]
    return found + [str(ipaddress.IPv6Address(int(digits, 16))) for digits in ipv6]


def _interface_names() -> list[str]:
    # `if_nameindex` opens a netlink socket, which systemd's RestrictAddressFamilies may forbid.
    listed = [fields[0].partition(":")[0] for fields in _network_table("dev")[2:]]
    return listed or [name for _, name in socket.if_nameindex()]


def _network_table(name: str) -> list[list[str]]:
    return [line.split() for line in _lines(Path("/proc/net") / name)]


# The user at the other end of a connection

_NETLINK_SOCK_DIAG: Final = 4
_SOCK_DIAG_BY_FAMILY: Final = 20
_NLM_F_REQUEST: Final = 1
_ANY: Final = 0xFFFFFFFF
_DIAG_REQUEST: Final = struct.Struct("=IHH8xBBxxI36s4xII")
"""`nlmsghdr` and `inet_diag_req_v2`: size, type, flags; family, protocol, states, ports and addresses, cookie."""
_DIAG_RESPONSE: Final = struct.Struct("=4xH10xxB62xII")
"""Of `nlmsghdr` and `inet_diag_msg`: type; state, user, inode."""
_DIAG_ENDS: Final = struct.Struct("!HH16s16s")
_CONNECTED_STATES: Final = (1, 4, 5)
"""ESTABLISHED, and FIN_WAIT1 and FIN_WAIT2 for a client that has finished sending."""


class _TcpSocket(NamedTuple):
    state: int
    uid: int
    inode: int


def peer_uid(connection: socket.socket) -> int | None:
    """Return the user whose socket is the other end of a TCP connection within this machine.

    None if that is not certain: the socket is closed or elsewhere, or the system is not Linux.
    """
    if not _IS_LINUX:
        return None
    found: _TcpSocket | None
    try:
        family, theirs, ours = connection.family, connection.getpeername(), connection.getsockname()
        try:
            found = _diagnose_socket(family, theirs, ours)
        except OSError:  # a sandbox forbids netlink, or the kernel lacks the module
            found = _listed_socket(connection.getpeername(), ours)
        connection.getpeername()  # fails after a reset, when another socket may have taken the port
    except OSError:
        return None
    # A closed socket has no inode, and the kernel may list it as root's.
    if found is None or found.state not in _CONNECTED_STATES or not found.inode or found.uid == _unmapped_uid():
        return None
    return found.uid


def _diagnose_socket(family: int, own: tuple[Any, ...], remote: tuple[Any, ...]) -> _TcpSocket:
    """Look up a socket with sock_diag(7), in constant time; raises `OSError`."""
    ends = _DIAG_ENDS.pack(own[1], remote[1], socket.inet_pton(family, own[0]), socket.inet_pton(family, remote[0]))
    header = _DIAG_REQUEST.size, _SOCK_DIAG_BY_FAMILY, _NLM_F_REQUEST
    with socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, _NETLINK_SOCK_DIAG) as kernel:
        kernel.send(_DIAG_REQUEST.pack(*header, family, socket.IPPROTO_TCP, _ANY, ends, _ANY, _ANY))
        response = kernel.recv(_PROC_READ_BYTES, socket.MSG_DONTWAIT)  # the kernel answers within `send`
    kind, *fields = _DIAG_RESPONSE.unpack_from(response.ljust(_DIAG_RESPONSE.size))
    if kind != _SOCK_DIAG_BY_FAMILY:
        raise OSError(errno.ENOENT, "sock_diag has not found the socket")
    return _TcpSocket(*fields)


def _listed_socket(own: tuple[Any, ...], remote: tuple[Any, ...]) -> _TcpSocket | None:
    """Look up a socket in the lists of all, which takes about 10 ms."""
    # Java connects to an IPv4 address from an IPv6 socket.
    for table, prefix in [("tcp6", "")] if ":" in own[0] else [("tcp", ""), ("tcp6", "::ffff:")]:
        ends = " ".join([f"{_listed_address(prefix + host)}:{port:04X}" for host, port, *_ in (own, remote)])
        for line in _lines(Path("/proc/net") / table):
            if ends in line:
                fields = line.split()
                return _TcpSocket(int(fields[3], 16), int(fields[7]), int(fields[9]))
    return None


def _listed_address(host: str) -> str:
    return "".join([f"{word:08X}" for (word,) in struct.iter_unpack("=I", ipaddress.ip_address(host).packed)])


@cache
def _unmapped_uid() -> int | None:
    """Return the id under which all users outside this process's user namespace appear; None if it has all users."""
    if sum([int(line.split()[2]) for line in _lines(_SELF / "uid_map")]) == _ANY:
        return None
    return int("".join(_lines(Path("/proc/sys/kernel/overflowuid"))) or 65534)


def is_from_owner(connection: socket.socket) -> bool:
    """Whether a TCP connection comes from this process's user, or from root."""
    return peer_uid(connection) in (0, os.geteuid())
