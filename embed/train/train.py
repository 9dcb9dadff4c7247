"""Trains the built-in model: each doc sentence must pick its own symbol out of a batch."""

import argparse
from pathlib import Path

import numpy as np
from scipy.sparse import csr_matrix  # type: ignore[import-untyped, unused-ignore]

from model import BUCKETS, DIM, FIELDS, Batch, Floats, Forward, Ints, Model, unit

BATCH = 512


class Pairs:
    """The output of `train features`. Text 2i is the query of pair i and text 2i+1 its symbol."""

    def __init__(self, work: Path) -> None:
        features = np.fromfile(work / "features.bin", [("row", "<u2"), ("counts", "u1", FIELDS)])
        self.row, self.counts = features["row"].astype(np.int32), features["counts"].copy()
        index = np.fromfile(work / "pairs.bin", "<u2").reshape(-1, 3).astype(np.int64)
        self.lengths = index[:, 1:].ravel()
        self.starts = np.cumsum(self.lengths) - self.lengths
        self.packages: list[Ints] = [np.flatnonzero(index[:, 0] == p) for p in np.unique(index[:, 0])]

    def batch(self, pairs: Ints, dropout: float, rng: np.random.Generator) -> Batch:
        """Returns the queries of the pairs, then their symbols, less a random share of words."""
        texts = np.concatenate([2 * pairs, 2 * pairs + 1])
        lengths = self.lengths[texts]
        text = np.repeat(np.arange(len(texts)), lengths)
        at = np.arange(len(text)) + (self.starts[texts] - np.cumsum(lengths) + lengths)[text]
        keep = rng.random(len(at)) >= dropout
        return Batch(len(texts), text[keep], self.row[at[keep]], self.counts[at[keep]])


def batches(packages: list[Ints], run: int, rng: np.random.Generator) -> list[Ints]:
    """Makes each batch from two packages, in runs of neighbours: search has to tell a symbol from
    others of the same repository and file."""
    order = []
    for p in rng.permutation(len(packages)):
        pairs = packages[p]
        runs = (np.arange(len(pairs)) + rng.integers(2 * run, size=len(pairs))) // run
        order.append(pairs[np.argsort(rng.random(runs.max() + 1)[runs], kind="stable")])
    flat = np.concatenate(order)
    halves = flat[: len(flat) // BATCH * BATCH].reshape(-1, BATCH // 2)
    return list(rng.permutation(halves).reshape(-1, BATCH))


def lexical(batch: Batch) -> Floats:
    """Approximates each query's BM25 scores within the batch, relative to its best."""
    n = batch.size // 2
    counts = batch.counts @ np.array([8, 2, 1, 2, 1, 1], np.float32)
    lengths = np.bincount(batch.text, counts, batch.size)
    idf = np.log(batch.size / 4 / np.bincount(batch.row)[batch.row]).clip(0)
    saturated = counts / (counts + 0.3 + 2.7 * lengths[batch.text] / lengths[n:].mean())
    values = np.where(batch.text < n, idf, saturated).astype(np.float32)
    matrix = csr_matrix((values, batch.row, np.searchsorted(batch.text, np.arange(batch.size + 1))))
    matrix = matrix.copy()  # it shares batch.row
    matrix.eliminate_zeros()
    scores: Floats = (matrix[:n] @ matrix[n:].T).toarray()
    scores /= scores.max(1, keepdims=True) + 1
    return scores


def contrastive(vectors: Floats, scale: float, prior: Floats) -> tuple[float, Floats]:
    """Returns the cross-entropy of finding each query's symbol, and its gradient. With BM25 as
    the prior, the model concentrates on what text search gets wrong."""
    queries, symbols = np.split(vectors, 2)
    p = np.exp(scale * (queries @ symbols.T) + prior)
    p /= p.sum(1, keepdims=True)
    loss = float(-np.log(p.diagonal()).mean())
    p[np.diag_indices(len(p))] -= 1
    return loss, scale * np.vstack([p @ symbols, p.T @ queries])


def mrr(model: Model, batch: Batch) -> float:
    queries, symbols = np.split(Forward(model, batch).vectors, 2)
    scores = queries @ symbols.T
    ranks = (scores >= scores.diagonal()[:, None]).sum(1)
    return float(((ranks <= 10) / ranks).mean())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("work", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--epochs", type=int, default=5)
    parser.add_argument("--rate", type=float, default=0.4)
    parser.add_argument("--damping", type=float, default=100)
    parser.add_argument("--scale", type=float, default=15)
    parser.add_argument("--dropout", type=float, default=0.1)
    parser.add_argument("--lexical", type=float, default=2.5, help="weight of BM25 in the loss")
    parser.add_argument("--run", type=int, default=16)
    parser.add_argument("--doc-weight", type=float, default=1.5)
    parser.add_argument("--validate", action="store_true", help="hold out every 12th package")
    args = parser.parse_args()

    rng, pairs = np.random.default_rng(args.seed), Pairs(args.work)
    rows = np.vstack([unit(rng.standard_normal((BUCKETS, DIM))), np.load(args.work / "initial.npy")])
    idf = np.log1p(len(pairs.lengths) / (np.bincount(pairs.row, minlength=len(rows)) + 50))
    model = Model(rows, idf, args.rate, args.damping)
    held_out = []
    if args.validate:
        held_out = [pairs.batch(p[:2000], 0, rng) for p in pairs.packages[::12]]
        del pairs.packages[::12]
    for epoch in range(args.epochs):
        losses, todo = [], batches(pairs.packages, args.run, rng)
        for i, chosen in enumerate(todo):
            forward = Forward(model, pairs.batch(chosen, args.dropout, rng))
            prior = args.lexical * lexical(forward.batch)
            loss, gradient = contrastive(forward.vectors, args.scale, prior)
            forward.backward(gradient, min(1, 2 - 2 * (epoch + i / len(todo)) / args.epochs))
            losses.append(loss)
        print(f"epoch {epoch + 1}: loss {np.mean(losses):.3f}", flush=True)
        if held_out:
            print(f"  held-out MRR@10 {np.mean([mrr(model, b) for b in held_out]):.4f}", flush=True)
    stems = (args.work / "vocabulary.txt").read_text("utf-8").split()[0::2]
    args.out.write_bytes(model.export(stems, args.doc_weight))


if __name__ == "__main__":
    main()
