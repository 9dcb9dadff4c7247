"""The model of package embed/static in floating point, with gradients and the table format."""

import struct
from dataclasses import dataclass
from typing import Any, TypeAlias

import numpy as np
from numpy.typing import NDArray
from scipy.sparse import csr_matrix  # type: ignore[import-untyped, unused-ignore]

Floats: TypeAlias = NDArray[np.floating[Any]]
Ints: TypeAlias = NDArray[np.integer[Any]]

DIM, BUCKETS, FIELDS, PROSE, MAX_COUNT, MAX_DISTINCT = 256, 1024, 6, 2, 15, 127


def unit(x: Floats) -> Floats:
    out: Floats = x / (np.linalg.norm(x, axis=1, keepdims=True) + 1e-9)
    return out


@dataclass
class Batch:
    """The features of several texts: feature i is word row[i] in text[i], sorted by text."""

    size: int
    text: Ints
    row: Ints
    counts: Ints


class Parameter:
    """A matrix trained by row-wise Adagrad."""

    def __init__(self, value: Floats, rate: float, damping: float) -> None:
        self.value, self.rate = value.astype(np.float32), rate
        self.squares = np.full(len(value), damping, np.float32)

    def step(self, rows: Ints, gradient: Floats, decay: float) -> None:
        self.squares[rows] += np.einsum("ij,ij->i", gradient, gradient)
        self.value[rows] -= gradient * (decay * self.rate / np.sqrt(self.squares[rows]))[:, None]


class Model:
    """A word's log weight in a field is its gate plus a linear function, shared by all words, of
    the logarithms of its count, the field's size and its inverse document frequency."""

    def __init__(self, rows: Floats, idf: Floats, rate: float, damping: float) -> None:
        self.log_idf = np.log(idf / 4).astype(np.float32)
        self.rows = Parameter(rows, rate, damping)
        self.gates = Parameter(np.zeros((len(rows), FIELDS)), 0.1, 10)
        shared = [[bias, 0.4, -0.4, 0.5] for bias in (0, -0.8, 0, -1, -1, -0.5)]
        self.shared = Parameter(np.array(shared), 0.05, 1)

    def export(self, stems: list[str], doc_weight: float) -> bytes:
        """Returns the table file. Training sees prose only in queries, where its overall weight
        cancels out, so the weight of a doc comment relative to a name is an argument."""
        rows, shared = self.rows.value, self.shared.value.copy()
        shared[PROSE, 0], shared[PROSE, 2] = shared[0, 0] + np.log(doc_weight), -0.4
        step = 0.335 * np.sqrt((rows**2).mean(1, keepdims=True))  # best for 16 levels of a Gaussian
        levels = np.clip(np.floor(rows / step) + 8, 0, 15).astype(np.uint8)
        gates = step * np.exp(self.gates.value + shared[:, 0] + self.log_idf[:, None] * shared[:, 3])

        def fixed(x: Floats) -> NDArray[np.uint8]:
            return np.ascontiguousarray(np.rint(x / x.max() * 65535), "<u2").view(np.uint8)

        def powers(exponents: Floats, last: int) -> bytes:
            table = np.arange(1, last + 1) ** exponents[:, None]
            return bytes(fixed(np.pad(table, ((0, 0), (1, 0)))).data)

        return bytes(
            struct.pack("<8sI", b"cgembed1", len(rows))
            + powers(shared[:, 1], MAX_COUNT)
            + powers(shared[:, 2], MAX_DISTINCT)
            + np.hstack([fixed(gates), levels[:, 0::2] | levels[:, 1::2] << 4]).tobytes()
            + "\n".join(stems).encode()
        )


class Forward:
    """The unit vectors of a batch, and what back-propagation needs."""

    def __init__(self, model: Model, batch: Batch) -> None:
        self.model, self.batch = model, batch
        self.feature, self.field = np.nonzero(batch.counts)
        row, slot = batch.row[self.feature], batch.text[self.feature] * FIELDS + self.field
        self.inputs = np.ones((len(row), 4), np.float32)
        self.inputs[:, 1] = np.log(batch.counts[self.feature, self.field].astype(np.float32))
        self.inputs[:, 2] = np.log(np.clip(np.bincount(slot), 1, MAX_DISTINCT))[slot]
        self.inputs[:, 3] = model.log_idf[row]
        shared = np.einsum("ij,ij->i", self.inputs, model.shared.value[self.field])
        self.parts = np.exp(shared + model.gates.value[row, self.field])
        weights = np.bincount(self.feature, self.parts, len(batch.row)).astype(np.float32)
        present = np.bincount(batch.row) > 0
        self.used, self.column = np.flatnonzero(present), (np.cumsum(present) - 1)[batch.row]
        starts = np.searchsorted(batch.text, np.arange(batch.size + 1))
        self.matrix = csr_matrix((weights, self.column, starts), (batch.size, len(self.used)))
        self.rows = model.rows.value[self.used]
        sums = self.matrix @ self.rows
        self.norms = np.linalg.norm(sums, axis=1, keepdims=True) + 1e-6
        self.vectors: Floats = sums / self.norms

    def backward(self, gradient: Floats, decay: float) -> None:
        """Updates the model, given the gradient of the loss with respect to the vectors."""
        along = np.einsum("ij,ij->i", gradient, self.vectors)[:, None]
        gradient = (gradient - along * self.vectors) / self.norms
        self.model.rows.step(self.used, self.matrix.T @ gradient, decay)
        starts = self.matrix.indptr
        by_feature = np.concatenate(
            [self.rows[self.column[a:b]] @ g for a, b, g in zip(starts, starts[1:], gradient)]
        )
        by_part = by_feature[self.feature] * self.parts
        slot = self.column[self.feature] * FIELDS + self.field
        gates = np.bincount(slot, by_part, len(self.used) * FIELDS).astype(np.float32)
        self.model.gates.step(self.used, gates.reshape(-1, FIELDS), decay)
        shared = [np.bincount(self.field, by_part * x, FIELDS) for x in self.inputs.T]
        self.model.shared.step(np.arange(FIELDS), np.array(shared, np.float32).T, decay)
