"""Embeds texts with all-MiniLM-L6-v2 (Apache-2.0), which is downloaded from Hugging Face on first use."""

from __future__ import annotations

import hashlib
import importlib
from collections.abc import Sequence
from pathlib import Path
from typing import Final

import numpy as np

from benchmarks.load.embeddings import Floats
from benchmarks.peers import wheels
from benchmarks.peers.peer import PeerMissingError

_MODEL: Final = "Xenova/all-MiniLM-L6-v2"
_PACKAGES: Final = ("onnxruntime==1.32.0", "tokenizers==0.23.3")
"""tokenizers brings the client of Hugging Face."""
_TOKENS_MAX: Final = 256


def embed(programs: Path, texts: Sequence[str]) -> Floats:
    """Return a unit vector for each text, and keep them for later runs; raises `PeerMissingError`."""
    kept = programs / f"minilm-{hashlib.sha256(repr(list(texts)).encode()).hexdigest()[:16]}.npy"
    if not kept.exists():
        np.save(kept, _computed(programs, texts))
    vectors: Floats = np.load(kept)
    return vectors


def _computed(programs: Path, texts: Sequence[str]) -> Floats:
    runtime = wheels.imported(programs, "onnxruntime", _PACKAGES)
    hub, tokenizers = map(importlib.import_module, ("huggingface_hub", "tokenizers"))
    try:
        model, vocabulary = (hub.hf_hub_download(_MODEL, name) for name in ("onnx/model.onnx", "tokenizer.json"))
    except OSError as error:
        raise PeerMissingError(f"{_MODEL} cannot be downloaded: {error}") from error
    tokenizer = tokenizers.Tokenizer.from_file(vocabulary)
    options = runtime.SessionOptions()
    options.intra_op_num_threads = 1
    session, vectors = runtime.InferenceSession(model, options, providers=["CPUExecutionProvider"]), []
    for text in texts:
        ids = np.array([[token for token in tokenizer.encode(text).ids if token][:_TOKENS_MAX]])  # 0 is padding
        inputs = {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)}
        mean = session.run(None, inputs)[0][0].mean(axis=0)
        vectors.append(mean / np.linalg.norm(mean))
    return np.array(vectors, np.float32)
