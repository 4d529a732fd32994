"""A hundred writes and reads at once, with asyncio."""

import asyncio
import os
import time
from uuid import uuid4

from themis import connect_async


async def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    async with connect_async(endpoint, namespace="samples") as db:
        notes = db.collection("notes")
        uuids = [str(uuid4()) for _ in range(100)]
        began = time.perf_counter()
        async with asyncio.TaskGroup() as tasks:
            for number, uuid in enumerate(uuids):
                tasks.create_task(notes.put(uuid, {"number": number}))
        print(f"{len(uuids)} writes, each durable, in {time.perf_counter() - began:.3f} s")

        found = await asyncio.gather(*(notes.get(uuid) for uuid in uuids))
        print("read back:", sum(note is not None for note in found))

        async for note in notes.iterate({"number": {"$lt": 3}}, sort="number"):
            print(note)
        await notes.delete_many(uuids)


if __name__ == "__main__":
    asyncio.run(main())
