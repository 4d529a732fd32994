"""A few simulated clusters keep their invariants. The seeds are fixed; those of `simulation-seeds` rotate."""

import subprocess
import sys

from tools import tree


def test_three_seeds_break_no_invariant():
    # In a process of its own, because importing the simulator silences the server's log.
    command = [sys.executable, "-m", "robustness.simulation", "--seeds=3", "--jobs=1"]

    done = subprocess.run(command, cwd=tree.ROOT, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.startswith("3 seeds")
