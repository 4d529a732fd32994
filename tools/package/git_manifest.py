"""Renders the package.json at the top of the tree, which lets npm install themis-js from a git URL.

npm cannot name a folder of a repository. So this manifest is the SDK's, with its paths prefixed, and a `prepare` script
that builds it in npm's clone.
"""

from __future__ import annotations

import json
from typing import Final

from tools import tree

_FOLDER: Final = tree.JAVASCRIPT.relative_to(tree.ROOT).as_posix()
_BUILD_TOOLS: Final = ("@opentelemetry/api", "@types/node", "esbuild", "typescript")


def render() -> str:
    """Return the text of the manifest."""
    text = (tree.JAVASCRIPT / "package.json").read_text(encoding="utf-8")
    sdk = json.loads(text.replace('"./dist/', f'"./{_FOLDER}/dist/'))
    del sdk["type"]  # It would apply to the whole tree. The SDK's own manifest has it, and is packed too.
    manifest = {
        "//": f"Made of {_FOLDER}/package.json by `python -m tools.docgen`, for installs from a git URL: do not edit.",
        **sdk,
        "private": True,
        "files": [f"{_FOLDER}/dist", f"{_FOLDER}/package.json"],
        # npm runs it twice, and checking types would triple its time.
        "scripts": {"prepare": f"node {_FOLDER}/scripts/build.mjs --noCheck"},
        "devDependencies": {name: sdk["devDependencies"][name] for name in _BUILD_TOOLS},
    }
    return json.dumps(manifest, indent=2) + "\n"
