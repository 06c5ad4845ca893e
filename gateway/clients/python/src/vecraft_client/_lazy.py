"""Modules that are imported at their first use: they take long, and a search needs none of them."""

from __future__ import annotations

import importlib
from typing import TYPE_CHECKING, Any

__all__ = [
    "Module",
    "access",
    "audit",
    "batch",
    "batches",
    "caller",
    "erasures",
    "evaluation",
    "httpx",
    "standby",
    "uploads",
]


class Module:
    """Stands for the module of that name."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __getattr__(self, name: str) -> Any:
        return getattr(importlib.import_module(self._name, __package__), name)


if TYPE_CHECKING:
    import httpx

    from . import _batches as batches
    from . import _upload as uploads
    from . import access, audit, batch, caller, erasures, evaluation, standby
else:
    httpx = Module("httpx")
    access = Module(".access")
    audit = Module(".audit")
    batch = Module(".batch")
    caller = Module(".caller")
    erasures = Module(".erasures")
    evaluation = Module(".evaluation")
    standby = Module(".standby")
    batches = Module("._batches")
    uploads = Module("._upload")
