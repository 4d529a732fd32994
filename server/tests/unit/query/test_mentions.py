"""A misspelled attribute or enum value would disable a check, so it is refused wherever it stands."""

import pytest

from themis_server.metadata.catalog.schemas import Schema, SchemaRecord
from themis_server.schema.subschemas import InvalidSchema

STATUS = {"$ref": "#/$defs/status"}


def closed(**properties):
    return {"type": "object", "properties": properties, "additionalProperties": False}


DOSE = closed(milligrams={}, status=STATUS, parts={"type": "array", "items": closed(milligrams={})})
SCHEMA = closed(
    doses={"type": "array", "items": DOSE}, status={"anyOf": [STATUS, {"type": "null"}]}, past={"items": STATUS}
) | {"$defs": {"status": {"enum": ["open", "sealed"]}}}


@pytest.mark.parametrize(
    "check",
    [
        "NEW.doses[*].milligrams ALL <= 500",
        "SUM(NEW.doses[* RETURN CURRENT.milligrams]) <= 500",
        "LENGTH(NEW.doses[* FILTER CURRENT.milligrams > 500]) == 0",
        "NEW.doses[? NONE FILTER CURRENT.parts[? ANY FILTER CURRENT.milligrams > 500]]",
        "(NEW.doses[*].parts)[**].milligrams ALL <= 500",
        "NEW.doses[0].milligrams <= 500",
        "LAST(OLD['doses'][* FILTER true])['milligrams'] <= 500",
        "HAS(NEW.doses[-1], 'milligrams')",
        "NEW.status != 'sealed' || NEW.status == null",
        "'sealed' == OLD.status",
        "NEW.status NOT IN ['open', 'sealed']",
        "NEW.doses[*].status NONE == 'sealed'",
        "'sealed' IN NEW.past",
        "['sealed'] ANY IN NEW.doses[* RETURN CURRENT.status]",
    ],
)
def test_a_check_with_a_typo_is_refused_with_the_right_word(check):
    Schema(SchemaRecord(SCHEMA, checks={"rule": check}), 0).compile()
    word = "sealed" if "sealed" in check else "milligrams"
    with pytest.raises(InvalidSchema, match=f"did you mean '{word}'"):
        Schema(SchemaRecord(SCHEMA, checks={"rule": check.replace(word, word[:-2] + word[-1])}), 0).compile()
