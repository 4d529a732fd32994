"""A text file is read in its encoding, or the user is asked for that."""

import gzip

import pytest

from clients.python.tests.files.test_resaved import read
from themis_cli.files.errors import AmbiguousInputError, FileError
from themis_cli.files.import_options import ImportOptions

WESTERN = ["Jürgen Groß", "crème brûlée", "São Paulo", "5 €"]
FILES = [
    *[(codec, WESTERN) for codec in ("utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "cp1252")],
    *[(codec, [word]) for codec in ("utf-8", "cp1252") for word in ("café", "Müller", "only 5 €", "España")],
    ("cp1251", ["Москва", "Иванов", "улица Ленина"]),
    ("cp932", ["山田太郎", "北海道札幌市", "支払い済み"]),
    ("gbk", ["广东省深圳市", "有限公司", "北京"]),
    ("utf-8", ["<meta charset=koi8-r>", "Köln"]),
    ("utf-8", ["+ZeVnLIqe-"]),
]


def save(path, codec, names, *, after=0):
    lines = ["name,n", *["x" * 10_000 + ",1"] * after, *(f"{name},1" for name in names)]
    path.write_bytes(gzip.compress("\n".join(lines).encode(codec), 1))
    return path


@pytest.mark.parametrize("after", [0, 110])
@pytest.mark.parametrize(("codec", "names"), FILES)
def test_the_encoding_is_found_wherever_it_shows(codec, names, after, tmp_path):
    rows = read(save(tmp_path / "t.csv.gz", codec, names, after=after))
    assert [row["name"] for row in rows[after:]] == names


@pytest.mark.parametrize(
    ("codec", "name"),
    [
        *[("cp1252", "città"), ("cp850", "Müller"), ("cp1250", "Toruń"), ("cp1250", "Poznań")],
        *[("cp1254", "Doğan"), ("cp1254", "Tekirdağ"), ("cp1257", "Bangladeša")],
    ],
)
def test_a_close_call_is_a_question(codec, name, tmp_path):
    path = save(tmp_path / "t.csv.gz", codec, [name])
    with pytest.raises(AmbiguousInputError, match=f"--encoding {codec} .*{name}"):
        read(path)
    assert read(path, wishes=ImportOptions(encoding=codec)) == [{"name": name, "n": 1}]


@pytest.mark.parametrize("before", [1, 2, 3])
def test_a_character_may_span_two_reads(before, tmp_path):
    (path := tmp_path / "t.json").write_bytes(b'{"a":'.ljust((1 << 20) - before - 1) + '"😀"}'.encode())
    assert read(path) == [{"a": "😀"}]


@pytest.mark.parametrize("rows", [10, 10_000])
def test_one_invalid_byte_does_not_garble_a_file_of_utf_8(rows, tmp_path):
    (path := tmp_path / "t.csv").write_bytes(b"name\n" + "Jürgen Groß\n".encode() * rows + b"caf\xe9\n")
    with pytest.raises((FileError, AmbiguousInputError), match="--encoding"):
        read(path)
