"""Marks a namespace as managed by files, so that no write creates a collection there."""

from __future__ import annotations

from themis import ApiError, ThemisClient
from themis_cli.schema.errors import reason_of
from themis_cli.schema.validation import Report

__all__ = ["mark_managed"]

_REFUSALS = ("forbidden", "not_ready", "invalid_body")
"""The caller is no admin, an upgrade is not finalized, or the server is older."""


def mark_managed(client: ThemisClient, report: Report) -> None:
    """Turn on the option `managed` of the client's namespace, unless somebody has set it."""
    if client.get_namespace(client.namespace).options.managed is not None:
        return
    try:
        client.alter_namespace(client.namespace, managed=True)
    except ApiError as error:
        if error.code not in _REFUSALS:
            raise
        report(f"Note: a write still creates an unknown collection in {client.namespace}: {reason_of(error)}")
