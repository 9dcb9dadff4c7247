"""Computes reference vectors for the JSON list of texts on standard input.

usage: reference.py minilm          prints the vectors of ONNX Runtime
       reference.py model2vec DIR   saves models below DIR and prints the library's vectors for each
"""

import json
import sys
from pathlib import Path

import numpy as np
import onnxruntime  # type: ignore[import-untyped, unused-ignore]
from huggingface_hub import hf_hub_download
from model2vec import StaticModel
from safetensors.numpy import load_file
from tokenizers import AddedToken, Tokenizer

MINILM = "sentence-transformers/all-MiniLM-L6-v2"
Vectors = dict[str, list[list[float]]]


def load_tokenizer(model: str) -> Tokenizer:
    tokenizer: Tokenizer = Tokenizer.from_file(hf_hub_download(model, "tokenizer.json"))
    tokenizer.no_padding()
    tokenizer.no_truncation()
    return tokenizer


def minilm(texts: list[str]) -> Vectors:
    file = hf_hub_download("Xenova/all-MiniLM-L6-v2", "onnx/model.onnx")
    session, tokenizer, vectors = onnxruntime.InferenceSession(file), load_tokenizer(MINILM), []
    for text in texts:
        ids = np.array([tokenizer.encode(text).ids], np.int64)
        inputs = {"input_ids": ids, "attention_mask": ids * 0 + 1, "token_type_ids": ids * 0}
        vectors.append(session.run(None, inputs)[0][0].mean(0).tolist())
    return {"minilm": vectors}


def model2vec(texts: list[str], root: Path) -> Vectors:
    tensors = load_file(hf_hub_download(MINILM, "model.safetensors"))
    rows = tensors["embeddings.word_embeddings.weight"][:, :64].copy()
    uncased, cased = load_tokenizer(MINILM), load_tokenizer("google-bert/bert-base-cased")
    cased.add_tokens([AddedToken("err", single_word=True), "if err", "context.Context"])
    rng, size = np.random.default_rng(1), cased.get_vocab_size()
    models = {
        "float32": StaticModel(rows, uncased),
        "float16": StaticModel(rows.astype(np.float16), uncased),
        "int8": StaticModel((rows / np.abs(rows).max() * 127).astype(np.int8), uncased),
        "mapped": StaticModel(
            rows[2000:3000], cased, weights=rng.random(size), token_mapping=rng.integers(0, 1000, size)
        ),
    }
    for name, model in models.items():
        model.save_pretrained(root / name)
    return {name: StaticModel.from_pretrained(root / name).encode(texts).tolist() for name in models}


if __name__ == "__main__":
    given = json.load(sys.stdin)
    print(json.dumps(minilm(given) if sys.argv[1] == "minilm" else model2vec(given, Path(sys.argv[2]))))
