"""Parsing shared by all cases with steps: clients and variable names."""

from __future__ import annotations

from typing import Any

from themis_conformance.format.fields import Fields
from themis_conformance.format.options import read_options
from themis_conformance.format.suite import check_variables, merged
from themis_conformance.format_error import CaseFormatError
from themis_conformance.model import Step, StepCase

__all__ = ["check_names", "read_clients"]


def read_clients(fields: Fields) -> dict[str, Any]:
    """Read `client:` and `clients:`. A single unnamed client has the empty name."""
    options = fields.table("client")
    if "clients" not in fields:
        return {"": read_options(options, "client")}
    named = fields.table("clients")
    return {
        str(name): read_options(merged(options, own if own is not None else {}), f"clients.{name}")
        for name, own in named.items()
    }


def check_names(case: StepCase, raw: dict[str, Any], *, saved: set[str], nodes: int, tls: bool) -> None:
    """Reject references to undefined clients, variables and nodes.

    Args:
        case: The case.
        raw: The case's YAML object.
        saved: The variables defined before the first step.
        nodes: The number of nodes.
        tls: Whether there are certificates.
    """
    known, clients = set(saved), set(case.clients)

    def check(value: Any, path: str, *, copies: bool = False) -> None:
        check_variables(value, path, saved=known, nodes=nodes, tls=tls, copies=copies)

    check(case.clients, "client")
    for step, written in zip(case.steps, raw["steps"], strict=True):
        check(written, step.path, copies=step.repeat != 1 or step.acknowledged is not None)
        known |= set(step.save)
        if step.kind == "create_client":
            clients.add(step.subject)
        elif step.kind in ("call", "start", "iterate", "changes", "stream", "events", "close_client"):
            _check_client(step, clients)
        if step.call is not None:
            _check_client(step.call, clients)
    check(raw.get("wire"), "wire")
    check(raw.get("secrets"), "secrets")


def _check_client(step: Step, clients: set[str]) -> None:
    if step.client is None and clients != {""}:
        raise CaseFormatError(f"there are several clients ({', '.join(sorted(clients))}): set `client`", step.path)
    if step.client is not None and step.client not in clients:
        raise CaseFormatError(f"unknown client {step.client!r}", step.path)
