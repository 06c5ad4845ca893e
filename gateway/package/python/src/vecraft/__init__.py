"""Vecraft, a vector database.

>>> import vecraft
>>> db = vecraft.connect("./data")
>>> books = db.create_collection("books", dimension=3)
>>> books.upload([{"id": "dune", "vector": [0.9, 0.1, 0.3], "year": 1965}])
>>> books.search([0.8, 0.2, 0.3], filters={"year": {"$lt": 1970}})
"""

from vecraft_client import (
    Analysis,
    Facet,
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

from ._answers import HitLists, Hits, Records, Scroll
from ._collection import Collection
from ._database import Database, connect
from ._folder import ServerStartError

__all__ = [
    "Analysis",
    "Collection",
    "Database",
    "Facet",
    "HitLists",
    "Hits",
    "Passage",
    "Record",
    "Records",
    "RejectedRow",
    "Scroll",
    "SearchResult",
    "ServerStartError",
    "UploadResult",
    "Upsert",
    "VecraftError",
    "VecraftWarning",
    "__version__",
    "connect",
]
