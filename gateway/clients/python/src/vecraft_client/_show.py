"""How results look in a notebook or a log: short, whatever they hold."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

_TEXT_CHARS = 80
_ITEMS = 10


def short(value: Any) -> str:
    """Like repr(), with long texts, lists and objects cut."""
    if isinstance(value, str):
        return repr(value) if len(value) <= _TEXT_CHARS else repr(value[:_TEXT_CHARS]) + "..."
    if isinstance(value, Mapping):
        parts = [f"{short(name)}: {short(value[name])}" for name in list(value)[:_ITEMS]]
        return "{" + ", ".join(parts) + _more(value, "fields") + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(short(item) for item in value[:_ITEMS]) + _more(value, "items") + "]"
    return repr(value)


def metadata(fields: Mapping[str, Any]) -> str:
    """Without what a synced file has only for later runs."""
    is_file = "digest" in fields and "sync" in fields
    hidden = ("digest", "sync", "text_format") if is_file else ()
    return short({name: value for name, value in fields.items() if name not in hidden})


def vector(values: Sequence[float] | None) -> str:
    """The first numbers of a vector."""
    if values is None or len(values) <= 4:
        return repr(values)
    first = ", ".join(f"{value:.4g}" for value in values[:3])
    return f"[{first}, ... {len(values)} numbers]"


def line(text: str) -> str:
    """A text that stays on its line: as it is, or as repr() writes it."""
    return text if text.isprintable() else repr(text)


def fields(instance: object, **shown: str) -> str:
    """``Name(field=value, ...)``."""
    return f"{type(instance).__name__}({', '.join(f'{k}={v}' for k, v in shown.items())})"


def _more(value: Any, unit: str) -> str:
    return f", ... {len(value)} {unit}" if len(value) > _ITEMS else ""
