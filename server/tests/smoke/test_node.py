"""One real node stores, indexes and queries documents, and keeps them through a kill."""

import pytest

from themis import ThemisClient, UniqueViolation


def test_documents_and_indexes_survive_a_kill(fleet):
    users = {f"u{n}": {"email": f"{n}@example.org", "team": n % 3} for n in range(30)}
    node = fleet.start()
    with ThemisClient([node.endpoint], timeout=120) as db:
        db.collection("users").put_many(users)
        db.create_index("users", ["email"], unique=True, wait=True)
        db.query("FOR u IN users FILTER u.team == 2 UPDATE u WITH {team: 1} IN users")

    node.kill()
    node.start()

    with ThemisClient([node.endpoint], timeout=120) as db:
        assert db.query("FOR u IN users COLLECT t = u.team WITH COUNT INTO n RETURN [t, n]") == [[0, 10], [1, 20]]
        assert db.query("FOR u IN users FILTER u.email == @email RETURN u._key", email="7@example.org") == ["u7"]
        with pytest.raises(UniqueViolation):
            db.collection("users").put("twin", users["u7"])
    assert node.stop() == 0
