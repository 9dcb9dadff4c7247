"""Initial word vectors from all-MiniLM-L6-v2.

usage: teacher.py english|distill WORK_DIR

english writes the teacher's words to english.txt. distill writes initial.npy, with a row for each
line of vocabulary.txt.
"""

import sys
from pathlib import Path

import numpy as np
import onnxruntime  # type: ignore[import-untyped, unused-ignore]
from huggingface_hub import hf_hub_download
from safetensors.numpy import load_file
from tokenizers import Tokenizer

from model import DIM, Floats, unit

TEACHER = "sentence-transformers/all-MiniLM-L6-v2"
TEACHER_ONNX = "Xenova/all-MiniLM-L6-v2"


def sentence_vectors(tokens: list[list[int]]) -> Floats:
    """Runs the transformer on each word alone, in batches that need no padding."""
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(hf_hub_download(TEACHER_ONNX, "onnx/model.onnx"), options)
    out = np.zeros((len(tokens), 384), np.float32)
    lengths = np.array([len(t) for t in tokens])
    for length in np.unique(lengths):
        rows = np.flatnonzero(lengths == length)
        for batch in np.array_split(rows, len(rows) // 128 + 1):
            ids = np.array([tokens[i] for i in batch], np.int64)
            inputs = {"input_ids": ids, "attention_mask": ids * 0 + 1, "token_type_ids": ids * 0}
            out[batch] = session.run(None, inputs)[0].mean(1)
    return out


def distill(tokenizer: Tokenizer, words: list[str]) -> Floats:
    """Combines the teacher's input and output vectors, reduced by PCA and partly whitened."""
    tokens = [tokenizer.encode(word).ids for word in words]
    weights = load_file(hf_hub_download(TEACHER, "model.safetensors"))
    inputs = np.array([weights["embeddings.word_embeddings.weight"][t[1:-1]].sum(0) for t in tokens])
    both = np.hstack([unit(x - x.mean(0)) for x in (unit(inputs), unit(sentence_vectors(tokens)))])
    variances, axes = np.linalg.eigh(both.T @ both)
    reduced = both @ axes[:, -DIM:] / variances[-DIM:] ** 0.25
    # A rotation spreads the variance evenly, which 4-bit values need.
    rotation = np.linalg.qr(np.random.default_rng(1).standard_normal((DIM, DIM)))[0]
    return unit((reduced @ rotation).astype(np.float32))


def main(command: str, work: Path) -> None:
    tokenizer = Tokenizer.from_file(hf_hub_download(TEACHER, "tokenizer.json"))
    tokenizer.no_padding()
    if command == "english":
        ids = tokenizer.get_vocab()
        words = [w for w in sorted(ids, key=ids.__getitem__) if w.isascii() and w.isalpha()]
        (work / "english.txt").write_text("\n".join(words))
    else:
        words = (work / "vocabulary.txt").read_text("utf-8").split()[1::2]
        np.save(work / "initial.npy", distill(tokenizer, words))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
