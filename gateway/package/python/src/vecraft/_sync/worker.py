"""Runs readers in another process, so that one which hangs, crashes or grows fails alone."""

from __future__ import annotations

import json
import os
import pickle
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from queue import SimpleQueue

import cloudpickle

from .readers.document import TEXT_BYTES_MAX, Document, limit

MEMORY_BYTES_MAX = 2 << 30

_START = f"import sys; sys.path = sys.argv[1:]; from {__name__} import serve; serve()"


class Worker:
    """Starts its process when it needs one. For one thread."""

    def __init__(self) -> None:
        self._process: subprocess.Popen[bytes] | None = None

    def run(self, reader: Callable[[], Document], seconds: float) -> Document:
        """A ValueError says why there is no document."""
        if self._process is None:
            # The current folder may be the one with the files, which must not replace a library.
            paths = sorted(sys.path, key=lambda path: not path)
            self._process = subprocess.Popen(
                [sys.executable, "-c", _START, *paths],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                start_new_session=True,
                # openpyxl imports NumPy, whose buffers for many cores would exceed the limit.
                env={"OPENBLAS_NUM_THREADS": "1"} | os.environ,
            )
        process, late = self._process, threading.Event()
        assert process.stdin and process.stdout

        def give_up() -> None:
            late.set()
            _kill(process.pid)

        timer = threading.Timer(seconds, give_up)
        timer.start()
        try:
            with suppress(BrokenPipeError):
                pickle.dump(cloudpickle.dumps(reader), process.stdin)
                process.stdin.flush()
            line = process.stdout.readline()
        finally:
            timer.cancel()
            timer.join()
        if late.is_set() or not line.endswith(b"\n"):
            self.close()
            raise ValueError(
                f"its reader took over {seconds:.0f} s"
                if late.is_set()
                else "its reader has crashed"
            )
        answer = json.loads(line)
        if isinstance(answer, str):
            raise ValueError(answer)
        return Document(**answer)

    def close(self) -> None:
        if self._process:
            with suppress(BrokenPipeError), self._process:
                _kill(self._process.pid)
        self._process = None


def _kill(leader: int) -> None:
    """Also the programs that a reader has started."""
    with suppress(OSError):
        if sys.platform == "win32":
            os.kill(leader, signal.SIGTERM)
        else:
            os.killpg(leader, signal.SIGKILL)


def serve() -> None:
    requests, answers = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "w")
    # A reader may print, or read its input.
    os.dup2(2, 1)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    with suppress(ImportError, ValueError, OSError):
        import resource

        resource.setrlimit(resource.RLIMIT_DATA, (MEMORY_BYTES_MAX, MEMORY_BYTES_MAX))
    waiting: SimpleQueue[bytes] = SimpleQueue()

    def receive() -> None:
        """It ends this process with its parent, also while a reader hangs."""
        try:
            while True:
                waiting.put(pickle.load(requests))
        finally:
            _kill(os.getpid())

    threading.Thread(target=receive, daemon=True).start()
    while True:
        try:
            document = pickle.loads(waiting.get())()
            limit("its text", len(document.text), TEXT_BYTES_MAX, "characters")
            answer: object = vars(document)
        except MemoryError:
            answer = f"its reader needs more than {MEMORY_BYTES_MAX >> 30} GiB of memory"
        except Exception as error:
            answer = (
                str(error) if isinstance(error, ValueError) else f"its reader has failed: {error!r}"
            )
        print(json.dumps(answer), file=answers, flush=True)
