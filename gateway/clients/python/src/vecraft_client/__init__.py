"""Client of the Vecraft vector database.

>>> from vecraft_client import VecraftClient, ConsistencyLevel
>>> client = VecraftClient(endpoint="http://127.0.0.1:8750")
>>> client.vector_search(vector=[0.1, 0.2], k=10, consistency_level=ConsistencyLevel.STRONG)
"""

from importlib import import_module
from typing import TYPE_CHECKING, Any

from ._many import SearchManyResponse
from ._sync import Session, Tenant, VecraftClient
from .errors import (
    AuthenticationError,
    ConflictError,
    ConnectionFailedError,
    DeadlineExceededError,
    InvalidArgumentError,
    NotFoundError,
    OutcomeUnknownError,
    PermissionDeniedError,
    RateLimitedError,
    ResponseTimeoutError,
    SnapshotExpiredError,
    UnavailableError,
    VecraftError,
    VecraftWarning,
)
from .models import (
    ApiKey,
    BatchResult,
    Collection,
    ConsistencyInfo,
    ConsistencyLevel,
    Delete,
    DeleteResult,
    ItemResult,
    Patch,
    PatchResult,
    Record,
    ResponseWarning,
    SearchInfo,
    SearchResponse,
    SearchResult,
    Snapshot,
    TransactionResult,
    Upsert,
    Vector,
    VersionEntry,
    WriteResult,
)
from .pages import Analysis, Facet, FacetValue, HitPassage, Passage, Token, Total
from .retries import RetryPolicy

if TYPE_CHECKING:
    from ._async import AsyncSession, AsyncTenant, AsyncVecraftClient
    from ._upload import RejectedRow, UploadResult, upload
    from .access import AccessChange, AccessToken, Identity, Role
    from .audit import AuditEvent
    from .batch import DeleteMatching, IfMatches, Matched, PatchMatching, WriteBatchResult
    from .caller import AccessDecision, Caller, Right
    from .erasures import Erasure, ErasurePlace
    from .evaluation import Evaluation
else:
    #: The modules that a search does not need, with their names. Each takes milliseconds to import.
    _LATE = {
        "_async": ("AsyncSession", "AsyncTenant", "AsyncVecraftClient"),
        "_upload": ("RejectedRow", "UploadResult", "upload"),
        "access": ("AccessChange", "AccessToken", "Identity", "Role"),
        "audit": ("AuditEvent",),
        "batch": ("DeleteMatching", "IfMatches", "Matched", "PatchMatching", "WriteBatchResult"),
        "caller": ("AccessDecision", "Caller", "Right"),
        "erasures": ("Erasure", "ErasurePlace"),
        "evaluation": ("Evaluation",),
    }

    def __getattr__(name: str) -> Any:
        for module, names in _LATE.items():
            if name == module or name in names:
                found = import_module(f".{module}", __name__)
                return found if name == module else getattr(found, name)
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})


__all__ = [
    "AccessChange",
    "AccessDecision",
    "AccessToken",
    "Analysis",
    "ApiKey",
    "AsyncSession",
    "AsyncTenant",
    "AsyncVecraftClient",
    "AuditEvent",
    "AuthenticationError",
    "BatchResult",
    "Caller",
    "Collection",
    "ConflictError",
    "ConnectionFailedError",
    "ConsistencyInfo",
    "ConsistencyLevel",
    "DeadlineExceededError",
    "Delete",
    "DeleteMatching",
    "DeleteResult",
    "Erasure",
    "ErasurePlace",
    "Evaluation",
    "Facet",
    "FacetValue",
    "HitPassage",
    "Identity",
    "IfMatches",
    "InvalidArgumentError",
    "ItemResult",
    "Matched",
    "NotFoundError",
    "OutcomeUnknownError",
    "Passage",
    "Patch",
    "PatchMatching",
    "PatchResult",
    "PermissionDeniedError",
    "RateLimitedError",
    "Record",
    "RejectedRow",
    "ResponseTimeoutError",
    "ResponseWarning",
    "RetryPolicy",
    "Right",
    "Role",
    "SearchInfo",
    "SearchManyResponse",
    "SearchResponse",
    "SearchResult",
    "Session",
    "Snapshot",
    "SnapshotExpiredError",
    "Tenant",
    "Token",
    "Total",
    "TransactionResult",
    "UnavailableError",
    "UploadResult",
    "Upsert",
    "VecraftClient",
    "VecraftError",
    "VecraftWarning",
    "Vector",
    "VersionEntry",
    "WriteBatchResult",
    "WriteResult",
    "__version__",
    "upload",
]

__version__ = "0.7.0"
