"""The credentials that `./themis` sends to the nodes it talks to."""

from __future__ import annotations

import os
from typing import Final

VARIABLE: Final = "THEMIS_TOKEN"


def authorization() -> dict[str, str]:
    """Return the header for THEMIS_TOKEN, if set. Exit if the value is not a valid token."""
    token = os.environ.get(VARIABLE, "").strip()
    if not all("!" <= letter <= "~" for letter in token):  # HTTP libraries would put it into their error messages
        raise SystemExit("THEMIS_TOKEN must be a single token, without spaces or line breaks")
    return {"Authorization": f"Bearer {token}"} if token else {}
