"""Warnings, shown where the caller's code is."""

from __future__ import annotations

import sys
import warnings
from collections.abc import Callable
from contextvars import ContextVar
from types import FrameType
from typing import Any

from .errors import VecraftWarning

#: This package, the one that is built on it, and the one that calls its store.
_OWN = ("vecraft_client", "vecraft", "langchain_core")

_held: ContextVar[list[str] | None] = ContextVar("held", default=None)


def warn(message: str) -> None:
    """Warns at the line outside of these packages that made the call.

    Python shows a message once for each such line, unless its filters say otherwise.
    """
    if (held := _held.get()) is not None:
        held.append(message)
        return
    level = 2
    frame = sys._getframe(1)
    while frame.f_back is not None and _package(frame) in _OWN:
        frame = frame.f_back
        level += 1
    warnings.warn(message, VecraftWarning, stacklevel=level)


async def in_thread[T](function: Callable[..., T], /, *args: Any, **kwargs: Any) -> T:
    """Runs a function on another thread, and gives its warnings at the line that awaits it."""
    # The synchronous client starts without it.
    import asyncio

    held: list[str] = []

    def run() -> T:
        _held.set(held)
        return function(*args, **kwargs)

    try:
        return await asyncio.to_thread(run)
    finally:
        for message in held:
            warn(message)


def _package(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]
