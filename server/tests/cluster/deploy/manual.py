"""Takes commands from the operator's guides."""

from __future__ import annotations

import re

from tools import tree

GUIDES = tree.ROOT / "docs" / "operate"


def commands(page: str, *starts: str) -> str:
    """Return a script of the page's first command that begins with each of `starts`; the manual's node-1 is db-0."""
    text = re.sub(r"\\\n +", "", (GUIDES / page).read_text())
    found = [re.sub(r" +# .*", "", line).strip() for line in text.splitlines()] + re.findall(r"`([^`\n]+)`", text)
    script = []
    for start in starts:
        matches = [command for command in found if command.startswith(start)]
        assert matches, f"{page} has no command that begins with {start!r}"
        script.append(matches[0])
    return re.sub(r"\bnode-(\d)", lambda name: f"db-{int(name[1]) - 1}", "\n".join(script))
