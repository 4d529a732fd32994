"""`callers.py threads|tasks URL...`: see `test_sdk_histories.py`."""

from __future__ import annotations

import asyncio
import itertools
import json
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from themis import AsyncThemisClient, ThemisClient, ThemisError


async def main(kind: str, urls: list[str]) -> None:
    db: Any = ThemisClient(urls) if kind == "threads" else AsyncThemisClient(urls)
    plans, clock = json.loads(input()), itertools.count()
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(len(plans)))

    async def call(method: Any, *arguments: object) -> Any:
        return await (asyncio.to_thread(method, *arguments) if kind == "threads" else method(*arguments))

    async def caller(plan: list[dict[str, Any]]) -> None:
        for step in plan:
            step |= {"invoked": next(clock), "outcome": "ok"}
            address = "document", "registers", step["key"]
            try:
                if step["kind"] == "write":
                    step["version"] = (await call(db.put, *address, {"v": step["argument"]})).version
                elif entity := await call(db.get_entity, *address):
                    step |= {"version": entity.version, "value": entity.doc["v"]}
            except ThemisError:
                step["outcome"] = "unknown"
            print(json.dumps(step | {"completed": next(clock)}), flush=True)

    await asyncio.gather(*map(caller, plans))
    await call(db.close if kind == "threads" else db.aclose)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], sys.argv[2:]))
