"""A pytest plugin that writes which line of the project called which of its functions."""

import json
import sys
from pathlib import Path
from types import FrameType
from typing import Any

GENERATOR_FLAGS = 0x20 | 0x80 | 0x200  # whoever resumes one of these did not call it

root = f"{Path.cwd()}/"
calls: set[tuple[str, int, str, int]] = set()


def observe(frame: FrameType, event: str, _: object) -> None:
    code, caller = frame.f_code, frame.f_back
    if event != "call" or not code.co_filename.startswith(root):
        return
    callee = (code.co_filename.removeprefix(root), code.co_firstlineno)
    if caller and caller.f_code.co_filename.startswith(root) and not code.co_flags & GENERATOR_FLAGS:
        calls.add((*callee, caller.f_code.co_filename.removeprefix(root), caller.f_lineno))
    else:
        calls.add((*callee, "", 0))


def pytest_addoption(parser: Any) -> None:
    parser.addoption("--trace-calls", required=True, help="the JSON file to write")


def pytest_sessionstart() -> None:
    sys.setprofile(observe)


def pytest_sessionfinish(session: Any) -> None:
    sys.setprofile(None)
    Path(session.config.getoption("--trace-calls")).write_text(json.dumps(sorted(calls)))
