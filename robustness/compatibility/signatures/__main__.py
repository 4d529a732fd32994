"""`python -m robustness.compatibility.signatures RELEASE...`: takes the snapshots of packed releases."""

from __future__ import annotations

import argparse

from robustness.compatibility.signatures import snapshots
from tools import previous, sdks

if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Record the public signatures of releases.")
    parser.add_argument("releases", nargs="+", choices=previous.RELEASES)
    releases = parser.parse_args().releases
    sdks.ensure(sdks.SDKS)
    for release in releases:
        print(snapshots.take(release))
