"""httpx, imported at its first use: that takes long, and most programs never need it."""

from __future__ import annotations

import importlib
from typing import TYPE_CHECKING, Any

__all__ = ["httpx"]


class _Httpx:
    def __getattr__(self, name: str) -> Any:
        return getattr(importlib.import_module("httpx"), name)


if TYPE_CHECKING:
    import httpx
else:
    httpx = _Httpx()
