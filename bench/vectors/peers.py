"""Runs hnswlib and Faiss for the vector benchmark, which computes recall and ratios itself.

usage: peers.py ROWS_FILE QUERIES_FILE CACHE_DIR DIM K THREADS

Reads one JSON request per line from stdin and writes one JSON reply per line to stdout.
Indexes are built on THREADS threads and searched on one.
"""

import json
import sys
import time
import zlib
from importlib.metadata import version
from pathlib import Path
from typing import Any

import faiss
import hnswlib  # type: ignore[import-untyped, import-not-found, unused-ignore]
import numpy as np
from numpy.typing import NDArray

Vectors = NDArray[np.float32]
Reply = dict[str, object]

EF_CONSTRUCTION = 100
TRAINING_ROWS = 45_000


def parameters(text: str) -> dict[str, int]:
    return {name: int(value) for name, value in (pair.split("=") for pair in text.split(","))}


class Hnswlib:
    """Built indexes are cached on disk, because a million rows take many minutes."""

    def __init__(self, rows: Vectors, threads: int, name: str, cache: Path) -> None:
        self.index = hnswlib.Index(space="ip", dim=rows.shape[1])
        key = f"hnswlib-{version('hnswlib')}-{name}-{len(rows)}-{zlib.crc32(rows.data):08x}"
        saved, timing = cache / f"{key}.index", cache / f"{key}.seconds"
        if timing.exists():
            self.index.load_index(str(saved))
            self.build_seconds = float(timing.read_text())
            return
        start = time.process_time()
        self.index.init_index(len(rows), **parameters(name))
        self.index.add_items(rows, num_threads=threads)
        self.build_seconds = time.process_time() - start
        self.index.save_index(str(saved))
        if saved.stat().st_size == self.size():  # hnswlib ignores write errors
            timing.write_text(str(self.build_seconds))

    def size(self) -> int:
        return int(self.index.index_file_size())

    def search(self, queries: Vectors, k: int, setting: str, batch: bool) -> Reply:
        """Always makes one call: hnswlib shares no work between queries."""
        self.index.set_ef(parameters(setting)["ef"])
        start = time.thread_time()
        hits, _ = self.index.knn_query(queries, k, num_threads=1)
        return {"seconds": time.thread_time() - start, "hits": hits.tolist()}


class Faiss:
    def __init__(self, rows: Vectors, threads: int, factory: str) -> None:
        faiss.omp_set_num_threads(threads)
        start = time.process_time()
        self.index: Any = faiss.index_factory(rows.shape[1], factory, faiss.METRIC_INNER_PRODUCT)
        if hasattr(self.index, "hnsw"):
            self.index.hnsw.efConstruction = EF_CONSTRUCTION
        self.index.train(rows[:TRAINING_ROWS])
        self.index.add(rows)
        self.build_seconds = time.process_time() - start
        faiss.omp_set_num_threads(1)

    def size(self) -> int:
        return len(faiss.serialize_index(self.index))

    def search(self, queries: Vectors, k: int, setting: str, batch: bool) -> Reply:
        """Calls the C++ method directly, so that Faiss's Python wrapper is not timed."""
        for name, value in parameters(setting).items():
            faiss.ParameterSpace().set_index_parameter(self.index, name, value)
        scores = np.empty((len(queries), k), np.float32)
        hits = np.empty((len(queries), k), np.int64)
        step = len(queries) if batch else 1
        pointer = faiss.swig_ptr
        calls = [
            (step, pointer(queries[i]), k, pointer(scores[i]), pointer(hits[i]))
            for i in range(0, len(queries), step)
        ]
        search = self.index.search_c
        start = time.thread_time()
        for call in calls:
            search(*call)
        return {"seconds": time.thread_time() - start, "hits": hits.tolist()}


def huge_page_bytes() -> int:
    with open("/proc/self/smaps_rollup", encoding="ascii") as lines:
        return sum(1024 * int(s.split()[1]) for s in lines if s.startswith("AnonHugePages:"))


def main() -> None:
    dim, k, threads = map(int, sys.argv[4:])
    rows, queries = (np.fromfile(path, np.float32).reshape(-1, dim) for path in sys.argv[1:3])
    indexes: dict[str, Hnswlib | Faiss] = {}
    for line in sys.stdin:
        request = json.loads(line)
        name = request["index"]
        reply: Reply
        if request["op"] == "exact":
            faiss.omp_set_num_threads(threads)
            reply = {"hits": faiss.knn(queries, rows, k, faiss.METRIC_INNER_PRODUCT)[1].tolist()}
        elif request["op"] == "build":
            before = huge_page_bytes()
            index = (
                Hnswlib(rows, threads, name, Path(sys.argv[3]))
                if request["system"] == "hnswlib"
                else Faiss(rows, threads, name)
            )
            reply = {
                "seconds": index.build_seconds,
                "huge": huge_page_bytes() - before,
                "bytes": index.size(),
            }
            indexes[name] = index
        else:
            reply = indexes[name].search(queries, k, request["setting"], request["batch"])
        print(json.dumps(reply), flush=True)


if __name__ == "__main__":
    main()
