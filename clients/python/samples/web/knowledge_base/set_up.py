"""Creates the knowledge base: collections, roles, the service's user and some data. Run it once, as an admin.

It prints the token of the service and an API key for each person, as lines for `env`.
"""

import secrets
from hashlib import sha256
from pathlib import Path

import yaml

import themis

PEOPLE = {
    "ann": {"name": "Ann Archer", "tenant": "acme", "email": "ann@acme.example"},
    "amy": {"name": "Amy Adler", "tenant": "acme", "email": "amy@acme.example"},
    "gus": {"name": "Gus Grant", "tenant": "globex", "email": "gus@globex.example"},
}
ARTICLES = [
    {"tenant": "acme", "author": "ann", "title": "Resetting the printer", "body": "Hold the green button."},
    {"tenant": "globex", "author": "gus", "title": "The merger", "body": "Keep it away from the printer."},
]
INVOICES = [{"tenant": "acme", "total": 120}, {"tenant": "globex", "total": 4800}]


def set_up(db: themis.Database) -> dict[str, str]:
    """Create everything, and return the secrets by the names of environment variables."""
    for name in ("articles", "people", "invoices"):
        db.collection(name).create_index("tenant")  # serves the policies
    db.collection("articles").put_many(ARTICLES)
    db.collection("people").put_many(PEOPLE)
    db.collection("invoices").put_many(INVOICES)

    for file in sorted((Path(__file__).parent / "roles").glob("*.yaml")):
        db.admin.set_role(file.stem, **yaml.safe_load(file.read_text(encoding="utf-8")))
    db.admin.create_user("web")
    db.admin.grant_role("web", "gatekeeper", namespace=db.namespace)
    for role in ("member", "support"):
        db.admin.grant_role("web", role, namespace=db.namespace, act_as=True)
    made = {"THEMIS_TOKEN": db.admin.create_token(user="web").token}

    callers = [{"user": user, "role": "member", "tenant": person["tenant"]} for user, person in PEOPLE.items()]
    for caller in [*callers, {"user": "sam", "role": "support"}]:
        key = made[caller["user"].upper()] = secrets.token_urlsafe()
        db.collection("api_keys").put(sha256(key.encode()).hexdigest(), caller)
    return made


if __name__ == "__main__":
    with themis.connect(namespace="kb") as database:
        print("\n".join(f"{name}={secret}" for name, secret in set_up(database).items()))
