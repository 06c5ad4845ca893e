"""Vecraft, a vector database.

>>> import vecraft
>>> db = vecraft.connect("./data")
>>> books = db.create_collection("books", dimension=3)
>>> books.upload([{"id": "dune", "vector": [0.9, 0.1, 0.3], "year": 1965}])
>>> books.search([0.8, 0.2, 0.3], filters={"year": {"$lt": 1970}})
"""

from importlib import import_module
from typing import TYPE_CHECKING

from ._connect import connect

if TYPE_CHECKING:
    from vecraft_client import (
        Analysis,
        Evaluation,
        Facet,
        HitPassage,
        Passage,
        Record,
        RejectedRow,
        SearchResult,
        UploadResult,
        Upsert,
        VecraftError,
        VecraftWarning,
        __version__,
    )

    from ._answers import HitLists, Hits, RecordPassage, Records, Scroll
    from ._collection import Collection
    from ._database import Database
    from ._erasure import Erasure
    from ._errors import ServerStartError
    from ._sync.result import SyncResult

__all__ = [
    "Analysis",
    "Collection",
    "Database",
    "Erasure",
    "Evaluation",
    "Facet",
    "HitLists",
    "HitPassage",
    "Hits",
    "Passage",
    "Record",
    "RecordPassage",
    "Records",
    "RejectedRow",
    "Scroll",
    "SearchResult",
    "ServerStartError",
    "SyncResult",
    "UploadResult",
    "Upsert",
    "VecraftError",
    "VecraftWarning",
    "__version__",
    "connect",
]

_MODULES = ("._answers", "._collection", "._database", "._errors", "vecraft_client")

if not TYPE_CHECKING:

    def __getattr__(name: str) -> object:
        """Imports a name at its first use, so that ``connect`` can start a server before that."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        modules = (import_module(module, __name__) for module in _MODULES)
        return next(getattr(module, name) for module in modules if hasattr(module, name))

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})
