"""Real embeddings: sentences from the docstrings of Python and numpy, embedded by all-MiniLM-L6-v2."""

from __future__ import annotations

import ast
import importlib
import re
import sysconfig
from pathlib import Path
from random import Random
from typing import Final

import numpy as np

from benchmarks.load.embeddings import Floats

PACKAGES: Final = ("onnxruntime", "tokenizers==0.22.1", "huggingface_hub")
_MODEL: Final = "Xenova/all-MiniLM-L6-v2"
_SENTENCE: Final = re.compile(r"[A-Z][a-z]*(?: [\w,'()-]+){4,18}\.")
_BATCH: Final = 32


def embedded_sentences(count: int, folder: Path) -> Floats:
    """Return up to `count` unit vectors in random order. `folder` keeps them and the model; `PACKAGES` are needed."""
    kept = folder / f"sentences-{count}.npy"
    if not kept.exists():
        np.save(kept, _embed(_sentences(count), folder))
    found: Floats = np.random.default_rng(1).permutation(np.load(kept))
    return found


def _sentences(count: int) -> list[str]:
    library, found = Path(sysconfig.get_path("stdlib")), set[str]()
    files = [file for file in sorted(library.rglob("*.py")) if not {"test", "tests"} & set(file.parts)]
    for file in [*files, *sorted(Path(np.__file__).parent.rglob("*.py"))]:
        if len(found) >= count:
            break
        for node in ast.walk(ast.parse(file.read_bytes())):
            if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef):
                found.update(_SENTENCE.findall(" ".join((ast.get_docstring(node) or "").split())))
    return sorted(Random(1).sample(sorted(found), min(count, len(found))), key=len)


def _embed(sentences: list[str], folder: Path) -> Floats:
    runtime, tokenizers, hub = [importlib.import_module(name.partition("=")[0]) for name in PACKAGES]
    tokenizer = tokenizers.Tokenizer.from_file(hub.hf_hub_download(_MODEL, "tokenizer.json", cache_dir=folder))
    tokenizer.enable_padding()
    options = runtime.SessionOptions()
    options.intra_op_num_threads = 1
    model = runtime.InferenceSession(hub.hf_hub_download(_MODEL, "onnx/model.onnx", cache_dir=folder), options)
    sums = []
    for at in range(0, len(sentences), _BATCH):
        tokens = tokenizer.encode_batch(sentences[at : at + _BATCH])
        ids, mask = np.array([one.ids for one in tokens]), np.array([one.attention_mask for one in tokens])
        states, *_ = model.run(None, {"input_ids": ids, "attention_mask": mask, "token_type_ids": np.zeros_like(ids)})
        sums.append((states * mask[:, :, None]).sum(axis=1))
    vectors = np.concatenate(sums)
    return np.asarray(vectors / np.linalg.norm(vectors, axis=1, keepdims=True), np.float32)
