"""By which rules a shard's entries are applied.

Replicas of two releases apply the same log to the same bytes. So what a release changes in that holds in a shard only
from the entry on with which it begins (`BeginRules`), and the leader proposes that when all nodes of the cluster know
the rules. Which hold is part of the replicated state. The older rules stay: the end of a log may still need them.

0  release 0.1
1  release 0.2
   - entities have names; a command may be atomic, and check what it does not write
   - versions do not follow a clock past 2091, and come back from where one has put them
   - every change has an event, also in collections without a change feed; a drop has one, and a version
   - tallies have the version of the last write, and the bytes of all entities
   - the shard has ranges of hashes, and takes no key of another's
   - the shard is told where its collections are in the catalog
   - records of idempotent writes say which entities they are of
   - what a patch does not name stays byte for byte
2  release 0.3
   - collections have indexes, and schemas
   - series have points
3  release 0.4
   - geo indexes have cells for clockwise polygons and for collections of shapes; those over a shape are rebuilt
   - the record of an idempotency key may have a value, which is set by compare-and-swap
"""

from __future__ import annotations

from typing import Final

FIRST: Final = 0
INDEXES: Final = 2
POINTS: Final = 2
SCHEMAS: Final = 2
GEO_SHAPES: Final = 3
RECORDS: Final = 3
NEWEST: Final = 3
SINCE: Final = {1: "0.2", 2: "0.3", 3: "0.4"}
"""The release that all nodes of a cluster must have had before rules begin."""
