"""What agents send, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

import cramjam

from server.tests.integration.cases import MIB, Call, Case, Stage

TEXT = {"Content-Type": "text/plain; charset=utf-8"}
MESSAGE = {"Content-Type": "application/x-protobuf", "Content-Encoding": "snappy"}
LINE = b"cpu,host=a usage=0.5,cores=8i 1767225600000000000"
# A series with the label a=b and the sample 1.0 of 1970; a question for all series.
SAMPLE = bytes(cramjam.snappy.compress_raw(bytes.fromhex("0a150a060a0161120162120b09000000000000f03f1001")))
QUESTION = bytes(cramjam.snappy.compress_raw(b"\x0a\x02\x10\x01"))


def _lines(body: bytes, query: str = "", **headers: str) -> Call:
    """Return a call with lines."""
    return Call(body, query, TEXT | {name.replace("_", "-"): value for name, value in headers.items()})


def _message(body: bytes, query: str = "namespace=spec", **headers: str) -> Call:
    """Return a call with a message of Prometheus."""
    return Call(body, query, MESSAGE | {name.replace("_", "-"): value for name, value in headers.items()})


def _written(stage: Stage) -> Call:
    """Return a question, once there is something to be asked for."""
    stage.client.call("prometheusWrite", SAMPLE, query="namespace=spec", headers=MESSAGE, expect=204)
    return _message(QUESTION)


def _line_cases(operation: str, into: str) -> list[Case]:
    """Return the cases of an operation that takes lines, and names the namespace by a parameter of its own."""

    def unreadable(body: bytes, namespace: str = "spec") -> Case:
        return Case(operation, "unreadable_points", lambda _: _lines(body, f"{into}={namespace}"))

    return [
        Case(operation, 204, lambda _: _lines(LINE, f"{into}=spec")),
        Case(operation, 204, lambda _: _lines(b"")),
        unreadable(LINE + b"\ncpu usage=x"),
        unreadable(b"docs v=1"),
        unreadable(b"% v=1"),
        unreadable(b"m" * 100 + b" v=1"),
        unreadable(b"nowhere v=1", "closed"),
        Case(operation, "bad_request", lambda _: _lines(LINE, Content_Encoding="gzip")),
        Case(operation, "invalid_parameter", lambda _: _lines(LINE, f"{into}=a:b")),
        Case(operation, "body_too_large", lambda _: _lines(b"#" * (9 * MIB))),
        Case(operation, "unsupported_media_type", lambda _: _lines(LINE, Content_Type="text/plain; charset=UTF-16")),
        Case(operation, "content_encoding_unsupported", lambda _: _lines(LINE, Content_Encoding="br")),
    ]


def _message_cases(operation: str, body: bytes) -> list[Case]:
    """Return what both operations for Prometheus refuse."""
    return [
        Case(operation, "collection_model_mismatch", lambda _: _message(body, "namespace=spec&collection=docs")),
        Case(operation, "unreadable_points", lambda _: _message(b"nonsense")),
        Case(operation, "body_too_large", lambda _: _message(b"#" * (9 * MIB))),
        Case(operation, "unsupported_media_type", lambda _: _message(b"", Content_Type="application/json")),
        Case(operation, "content_encoding_unsupported", lambda _: _message(b"", Content_Encoding="gzip")),
    ]


AGENT_CASES = [
    *_line_cases("writeLines", "bucket"),
    *_line_cases("writeLinesV1", "db"),
    Case("pingInfluxdb", 204, lambda _: Call()),
    Case("pingInfluxdb", 200, lambda _: Call(query="verbose=true")),
    Case("getInfluxdbHealth", 200, lambda _: Call()),
    Case("showInfluxdbDatabases", 200, lambda _: Call(query="q=show+databases%3B&db=&u=root&p=root")),
    Case("showInfluxdbDatabases", "invalid_parameter", lambda _: Call(query="q=CREATE+DATABASE+spec")),
    Case("runInfluxdbStatement", 200, lambda _: _lines(b"q=CREATE+DATABASE+%22spec%22")),
    Case("runInfluxdbStatement", 200, lambda _: _lines(b"", "q=SHOW+DATABASES")),
    Case("runInfluxdbStatement", "invalid_parameter", lambda _: _lines(b"q=CREATE+DATABASE+spec+WITH+DURATION+1d")),
    Case("runInfluxdbStatement", "invalid_parameter", lambda _: _lines(b"q=CREATE+DATABASE+%22a+b%22")),
    Case("runInfluxdbStatement", "body_too_large", lambda _: _lines(b"#" * MIB)),
    Case("runInfluxdbStatement", "unsupported_media_type", lambda _: _lines(b"q", Content_Type="a/b; charset=UTF-16")),
    Case("runInfluxdbStatement", "content_encoding_unsupported", lambda _: _lines(b"q", Content_Encoding="br")),
    Case("prometheusWrite", 204, lambda _: _message(SAMPLE)),
    Case("prometheusWrite", "collection_not_found", lambda _: _message(SAMPLE, "namespace=closed")),
    *_message_cases("prometheusWrite", SAMPLE),
    Case("prometheusRead", 200, _written),
    Case("prometheusRead", "collection_not_found", lambda _: _message(QUESTION, "namespace=spec&collection=nothing")),
    Case("prometheusRead", "namespace_not_found", lambda _: _message(QUESTION, "namespace=nowhere")),
    *_message_cases("prometheusRead", QUESTION),
]
