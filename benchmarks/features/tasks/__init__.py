"""The tasks. Each computes its expected answers in plain Python."""

from __future__ import annotations

from typing import Final

from benchmarks.features.tasks import commands, models, reads, writes

TASKS: Final = (*reads.TASKS, *writes.TASKS, *models.TASKS, *commands.TASKS)
