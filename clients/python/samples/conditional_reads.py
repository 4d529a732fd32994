"""Cache a document and revalidate it: an unchanged document is not sent again."""

import os

from themis import NOT_MODIFIED, connect


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        pages = db.collection("pages")
        page = pages.insert({"title": "Home"})

        # Conditional reads are a method of the client underneath.
        again = db.client.get_entity("document", "pages", page.key, if_none_match=page.rev)
        print("unchanged:", again is NOT_MODIFIED)

        pages.patch(page.key, {"title": "Start"})
        again = db.client.get_entity("document", "pages", page.key, if_none_match=page.rev)
        print("changed:", again)
        pages.delete(page.key)


if __name__ == "__main__":
    main()
