"""The containers of staged writes, against Python's own, as they grow from memory into mapped files."""

from random import Random

import pytest

from server.tests.unit.query.helpers import ample_space
from themis_server.query.buffers.compact import ABSENT, Adjacency, KeyTable, Vector


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_a_key_table_spills_and_hides_its_keys_on_an_encrypted_node(tmp_path, is_encrypted):
    space, random, model = ample_space(tmp_path, 1 << 18), Random(1), {}
    space.is_encrypted = is_encrypted
    table = KeyTable(space, 16)
    for value in range(3000):
        key = b"secret%10d" % random.randrange(2000)
        assert table.get(key) == table.put(key, value) == model.get(key, ABSENT)
        model[key] = value
    assert list(table.values) == list(model.values())
    assert (b"secret" in bytes(table._keys)) != is_encrypted
    assert space.held_bytes > 16 * len(model)
    del table
    assert space.held_bytes == 0


def test_adjacency_lists_keep_the_order_of_their_entries(tmp_path):
    keys = Random(1).choices(range(300), k=600)
    lists = Adjacency(300, Vector(ample_space(tmp_path, 1 << 18)).extend(keys))
    for key in range(300):
        assert lists[key] == [at for at, one in enumerate(keys) if one == key]
