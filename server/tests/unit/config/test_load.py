from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

import pytest

from themis_server.config import Config, ConfigError, load, load_with_origins


def problems(file: Path | None, env: Mapping[str, str] | None = None, flags: Mapping[str, str] | None = None) -> str:
    with pytest.raises(ConfigError) as refused:
        load(file, env or {}, flags or {})
    return "\n".join(refused.value.problems)


def written(directory: Path, text: str) -> Path:
    file = directory / "themis.toml"
    file.write_text(text, encoding="utf-8")
    return file


def test_without_any_source_the_defaults_hold() -> None:
    assert load(None, {}, {}) == Config()


def test_flags_win_over_the_environment_and_that_over_the_file(tmp_path: Path) -> None:
    file = written(tmp_path, "[http]\nport = 1\n[raft]\ntick_ms = 10\n[shards]\ncount = 3\n")

    loaded = load_with_origins(
        file, {"THEMIS_HTTP_PORT": "2", "THEMIS_RAFT_TICK_MS": "20", "HOME": "/"}, {"http.port": "3"}
    )

    assert (loaded.config.http.port, loaded.config.raft.tick_ms, loaded.config.shards.count) == (3, 20, 3)
    assert loaded.origins == {
        "http.port": "command line",
        "raft.tick_ms": "THEMIS_RAFT_TICK_MS",
        "shards.count": f"{file}:6",
    }


def test_every_kind_of_value_comes_from_text() -> None:
    config = load(
        None,
        {
            "THEMIS_NODE_ID": "db1",
            "THEMIS_LIMITS_HEADER_TIMEOUT_S": "0.25",
            "THEMIS_RAFT_FSYNC": "False",
            "THEMIS_HTTP_CORS_ORIGINS": "https://a.example, http://localhost:3000",
            "THEMIS_LOG_LEVEL": "debug",
        },
        {},
    )

    assert config.node.id == "db1"
    assert config.limits.header_timeout_s == 0.25
    assert config.raft.fsync is False
    assert config.http.cors_origins == ("https://a.example", "http://localhost:3000")
    assert config.log.level == "debug"


def test_an_empty_list_and_a_byte_order_mark_are_fine(tmp_path: Path) -> None:
    file = written(tmp_path, "\ufeff[http]\ncors_origins = []\n")

    assert load(file, {"THEMIS_HTTP_CORS_ORIGINS": ""}, {}) == Config()


@pytest.mark.parametrize(
    ("text", "line", "hint"),
    [
        ("[htp]\n", 1, "no such section; did you mean [http]?"),
        ("\n[http]\nprot = 1\n", 3, "no such setting; did you mean http.port?"),
        ("[http]\nbody_bytes_max = 1\n", 2, "did you mean limits.body_bytes_max?"),
        ("port = 1\n", 1, "did you mean http.port?"),
        ("http = 1\n", 1, "is a section, write [http]"),
        ("http.prot = 1\n", 1, "did you mean http.port?"),
        ("[limits]\nheaders_max = 9\n[raft]\n\n'tikc_ms' = 3\n", 5, "did you mean raft.tick_ms?"),
        ("[zzzzzz]\n", 1, "the sections are node, http"),
    ],
)
def test_an_unknown_name_is_rejected_with_its_line_and_the_nearest_name(
    tmp_path: Path, text: str, line: int, hint: str
) -> None:
    file = written(tmp_path, text)

    found = problems(file)

    assert f"({file}:{line})" in found
    assert hint in found


@pytest.mark.parametrize("variable", ["THEMIS_HTTP_PROT", "THEMIS_HTPP_PORT", "THEMIS_LIMITS_WHATEVER"])
def test_a_variable_that_was_meant_for_a_setting_is_rejected(variable: str) -> None:
    assert variable in problems(None, {variable: "1"})


@pytest.mark.parametrize("variable", ["THEMIS_ENDPOINT", "THEMIS_URL", "THEMIS_CA", "THEMISX", "PATH"])
def test_variables_of_other_programs_are_ignored(variable: str) -> None:
    loaded = load_with_origins(None, {variable: "x"}, {})

    assert (loaded.config, loaded.notes) == (Config(), ())


@pytest.mark.parametrize("service", ["", "_HTTP", "_PEER", "_NODE", "_LOG", "_METADATA_ETCD", "_HTTP_PORT", "_0"])
@pytest.mark.parametrize("address", ["10.96.0.17", "fd00::17"])
def test_kubernetes_service_variables_are_ignored(service: str, address: str) -> None:
    name = f"THEMIS{service}"
    url = f"tcp://[{address}]:8080" if ":" in address else f"tcp://{address}:8080"
    variables = {
        f"{name}_SERVICE_HOST": address,
        f"{name}_SERVICE_PORT": "8080",
        f"{name}_SERVICE_PORT_HTTPS": "8080",
        f"{name}_PORT": url,
        f"{name}_PORT_8080_TCP": url,
        f"{name}_PORT_8080_TCP_PROTO": "tcp",
        f"{name}_PORT_8080_TCP_PORT": "8080",
        f"{name}_PORT_8080_TCP_ADDR": address,
    }

    loaded = load_with_origins(None, variables, {})

    assert loaded.config == Config()
    assert len(loaded.notes) == (service in ("_HTTP", "_PEER"))  # only these could have been meant for a setting


def test_a_setting_that_a_container_is_given_wins_over_what_kubernetes_says() -> None:
    env = {"THEMIS_HTTP_SERVICE_HOST": "10.96.0.17", "THEMIS_HTTP_PORT": "9000"}

    assert load(None, env, {}).http.port == 9000


@pytest.mark.parametrize(
    ("variable", "meant"), [("THEMIS_DATA_DIR", "THEMIS_NODE_DATA_DIR"), ("THEMIS_PORT", "_HTTP_")]
)
def test_a_variable_without_its_section_is_left_alone_with_a_note(variable: str, meant: str) -> None:
    loaded = load_with_origins(None, {variable: "8080"}, {})

    assert loaded.config == Config()
    assert meant in loaded.notes[0]


def test_an_unknown_flag_is_rejected_with_the_nearest_name() -> None:
    assert "did you mean http.port?" in problems(None, flags={"http.prt": "1"})
    assert "did you mean http.port?" in problems(None, flags={"port": "1"})


def test_all_invalid_values_are_reported_together(tmp_path: Path) -> None:
    file = written(tmp_path, '[http]\nport = "80a"\n[raft]\nfsync = 2\ntick_ms = true\n[log]\nlevel = "loud"\n')

    found = problems(file, {"THEMIS_SHARDS_COUNT": "many"}, {"limits.headers_max": "1"})

    assert found.splitlines() == [
        f"http.port ({file}:2): '80a' is not allowed; expected an integer from 0 to 65535",
        f"raft.fsync ({file}:4): 2 is not allowed; expected true or false",
        f"raft.tick_ms ({file}:5): true is not allowed; expected an integer from 5 to 10000",
        f"log.level ({file}:7): 'loud' is not allowed; expected one of debug, error, info, warning",
        "shards.count (THEMIS_SHARDS_COUNT): 'many' is not allowed; expected an integer from 1 to 2048",
        "limits.headers_max (command line): '1' is not allowed; expected an integer from 8 to 1024",
    ]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_a_file_is_read_as_people_save_it(tmp_path: Path, encoding: str, end: str) -> None:
    lines = [
        "[node]",
        'data_dir = "/var/lib/themis"  # für Daten',
        'id = "db1"',
        "[http]",
        'port = "9000"',
        'cors_origins = "https://a.example, https://b.example"',
        "[raft]",
        "fsync = false",
        "[log]",
        'level = "INFO"',
        "[limits]",
        'drain_timeout_s = "1min"',
        'body_bytes_max = "2MiB"',
    ]
    file = tmp_path / "themis.toml"
    file.write_bytes(end.join(lines).encode(encoding))

    config = load(file, {}, {})

    assert (config.node.id, config.node.data_dir, config.http.port) == ("db1", "/var/lib/themis", 9000)
    assert config.http.cors_origins == ("https://a.example", "https://b.example")
    assert (config.raft.fsync, config.log.level) == (False, "info")
    assert (config.limits.drain_timeout_s, config.limits.body_bytes_max) == (60, 2 << 20)


@pytest.mark.parametrize("line", ["level = info", "level = “info”", 'level\u00a0= "info"', "fsync = False"])
def test_a_line_that_is_not_toml_is_reported_with_the_remedy(tmp_path: Path, line: str) -> None:
    problem = problems(written(tmp_path, f"[log]\n{line}\n"))

    assert "(at line 2, column" in problem
    assert "text needs straight quotes" in problem


def test_an_invalid_value_is_reported_with_its_line(tmp_path: Path) -> None:
    file = written(tmp_path, '[log]\nlevel = "loud"\n')

    assert problems(file) == (
        f"log.level ({file}:2): 'loud' is not allowed; expected one of debug, error, info, warning"
    )


@pytest.mark.parametrize(
    ("content", "why"),
    [
        (b"[http\n", "is not TOML"),
        (b"[http]\nport = 1\nport = 2\n", "is not TOML"),
        (b"[http]\n# caf\xe9\n", ":2: is not UTF-8 text"),
        (b"#" * (1 << 20) + b"#", "too large"),
        (b"a = " + b"[" * 100_000, "nested too deeply"),
    ],
)
def test_a_file_that_is_no_toml_is_rejected(tmp_path: Path, content: bytes, why: str) -> None:
    file = tmp_path / "themis.toml"
    file.write_bytes(content)

    assert why in problems(file)


def test_a_file_that_is_not_there_is_rejected(tmp_path: Path) -> None:
    assert "cannot be read: No such file or directory" in problems(tmp_path / "absent.toml")
    assert "cannot be read: Is a directory" in problems(tmp_path)


def test_combinations_are_checked_after_single_values() -> None:
    assert "TLS needs both" in problems(None, flags={"http.tls_key": "key.pem"})
