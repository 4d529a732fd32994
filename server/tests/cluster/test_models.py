"""The everyday tasks of every model are right on one node and on five, and searches read few documents."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

import pytest

from server.tests.cluster.harness import Cluster
from server.tests.cluster.model_tasks.data import ARTICLES, Data
from server.tests.cluster.model_tasks.graphs import graph_tasks
from server.tests.cluster.model_tasks.searches import combined_parts, combined_task, search_tasks
from server.tests.cluster.model_tasks.series import series_tasks
from server.tests.cluster.model_tasks.task import Task, reads_of
from themis import ThemisClient
from tools.cluster import forming

pytestmark = [pytest.mark.timeout(900), pytest.mark.filterwarnings("ignore:.*a search scans")]


@pytest.fixture(scope="module")
def formed(request, tmp_path_factory) -> Iterator[Cluster]:
    with Cluster.formed(tmp_path_factory.mktemp("models"), nodes=request.param) as cluster:
        yield cluster


def connect(cluster: Cluster, namespace: str) -> ThemisClient:
    cluster.balanced()
    return ThemisClient([node.endpoint for node in cluster.nodes], namespace, timeout=300)


def wrong_results(db: ThemisClient, tasks: Iterable[Task]) -> dict[str, str]:
    return {task.name: found for task in tasks if (found := task.expected.discrepancy(task.run(db)))}


def excessive_reads(db: ThemisClient, data: Data) -> dict[str, int]:
    """Warm the derived files, and return the tasks that then read more than they may."""
    tasks = search_tasks(data)
    assert not wrong_results(db, tasks)
    data.touch()
    reads = [(task, reads_of(task.run(db))) for task in tasks if task.reads_max is not None]
    assert sum([count > 0 for _, count in reads]) > 20, "the results are not from the cache"
    return {task.name: count for task, count in reads if count > task.reads_max}


@pytest.mark.parametrize(
    "formed", [pytest.param(1, marks=pytest.mark.slow), pytest.param(5, marks=pytest.mark.full)], indirect=True
)
def test_every_task_is_right_also_between_writes_and_after_a_restart(formed):
    with connect(formed, "tasks") as db:
        data = Data(db)
        data.load_articles()
        data.load_routes()
        data.load_points()
        assert not wrong_results(db, [*search_tasks(data), *graph_tasks(data), *series_tasks(data)])

        data.change()
        tasks = [*search_tasks(data), *graph_tasks(data), *series_tasks(data)]
        with data.being_touched():
            assert not wrong_results(db, tasks)

        for node in formed.nodes:
            formed.kill(node)
        forming.start_again(formed.state, lambda line: None)
        assert not wrong_results(db, tasks)


@pytest.mark.slow
@pytest.mark.parametrize(
    "formed", [pytest.param(1, marks=pytest.mark.core), pytest.param(5, marks=pytest.mark.full)], indirect=True
)
@pytest.mark.parametrize("articles", [ARTICLES, pytest.param(10 * ARTICLES, marks=pytest.mark.full)])
def test_a_top_ten_reads_few_documents_and_a_facet_none(formed, articles):
    with connect(formed, f"reads{articles}") as db:
        data = Data(db)
        data.load_articles()
        data.add_articles(articles)
        assert not excessive_reads(db, data)

        data.touch()
        parts = sum([reads_of(db.query(text)) for text in combined_parts()])
        assert 0 < reads_of(combined_task(data).run(db)) <= 2 * parts

        in_snapshot = db.run_script(combined_parts()[1])
        assert ["has no search indexes" in str(one) for one in in_snapshot.warnings] == [True] * (len(formed.nodes) > 1)
