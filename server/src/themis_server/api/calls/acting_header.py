"""Parses `Themis-Act-As`, the header with which a caller acts for an end user, or an admin views data as a user."""

from __future__ import annotations

from functools import lru_cache
from typing import Annotated, Final

import msgspec

from themis_server.admin.role_definitions import parse_attributes
from themis_server.api.messages.codec import DocumentRules, check_document, decode_body
from themis_server.api.messages.request import Request
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.security.rights import Acting
from themis_server.security.roles import ACTABLE, PREDEFINED

HEADER: Final = "Themis-Act-As"
PATH_PREFIX: Final = "/acting"
"""Optional before the path of a request with the header. It makes the request fail if a proxy drops the header."""

HEADER_BYTES_MAX: Final = 8000
USER_CHARS_MAX: Final = 256
ROLES_MAX: Final = 16
_RULES: Final = DocumentRules(depth_max=32, strict=True)
_FORM: Final = '{"namespace": "kb", "roles": ["member"], "user": "ann", "attributes": {"tenant": "acme"}}'

_Name = Annotated[str, msgspec.Meta(pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
_User = Annotated[str, msgspec.Meta(min_length=1, max_length=USER_CHARS_MAX)]


class _Value(msgspec.Struct, forbid_unknown_fields=True):
    namespace: _Name
    roles: Annotated[list[_Name], msgspec.Meta(min_length=1, max_length=ROLES_MAX)] = []
    user: _User = ""
    view_as: _User = ""
    attributes: dict[str, msgspec.Raw] = {}


_decoder: Final = msgspec.json.Decoder(_Value)


def acting_of(request: Request) -> Acting:
    """Return whom the header of a request names; raises invalid_header."""
    texts = request.headers.getall(HEADER)
    if len(texts) > 1:
        raise invalid_acting("a request may have only one")
    return _parse(texts[0])


def invalid_acting(problem: str) -> ThemisServerError:
    """Return the error for a header that cannot be honored."""
    return ThemisServerError(ErrorCode.INVALID_HEADER, f"{HEADER}: {problem}", parameter=HEADER)


@lru_cache(maxsize=1024)
def _parse(text: str) -> Acting:
    if len(text) > HEADER_BYTES_MAX:
        raise invalid_acting(f"it has {len(text):,} bytes, and the limit is {HEADER_BYTES_MAX:,}; shorten it")
    if not text.isascii():  # clients disagree on the encoding of such a header
        raise invalid_acting("it must be ASCII; write other characters as JSON does, such as \\u00e9")
    try:
        check_document(text.encode(), _RULES)
        value = decode_body(_decoder, text.encode(), strict=False)
        attributes = parse_attributes(value.attributes)
    except ThemisServerError as error:
        raise invalid_acting(f"{error.detail.replace('the body', 'it', 1)} (its form is {_FORM})") from None
    if bool(value.user) == bool(value.view_as):
        raise invalid_acting(f"it needs either user or view_as (its form is {_FORM})")
    if not value.roles and (value.user or value.attributes):
        raise invalid_acting(f"an end user needs roles (its form is {_FORM})")
    if barred := [role for role in value.roles if role in PREDEFINED and role not in ACTABLE]:
        raise invalid_acting(f"nobody acts in the role {barred[0]}; name reader, writer or a custom role")
    roles = tuple(sorted(set(value.roles)))
    return Acting(value.namespace, value.user or value.view_as, roles, attributes, is_view=bool(value.view_as))
