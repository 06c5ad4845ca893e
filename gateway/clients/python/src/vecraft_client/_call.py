"""One call as data, and how its answer is read. No I/O here."""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from dataclasses import dataclass, field

import msgspec

from . import _values
from ._lazy import httpx
from ._types import Json
from ._warn import warn
from ._wire import Response
from .errors import VecraftError, error_for
from .models import ConsistencyLevel

#: How long a server works on a request by its defaults, and at most when asked for more.
SERVER_SECONDS = 30
SERVER_SECONDS_MAX = 300


@dataclass(slots=True)
class Answer:
    """An answer below 400."""

    status: int
    body: Json
    token: str | None
    request_id: str


@dataclass(slots=True)
class Call[T]:
    """One call. ``parse`` reads its answer; ``again`` says that an answer needs another try."""

    method: str
    path: str
    parse: Callable[[Answer], T]
    body: bytes | None = None
    headers: dict[str, str] = field(default_factory=dict)
    query: dict[str, str] = field(default_factory=dict)
    request_id: str | None = None
    #: What a session fills in when the caller does not say: only reads have a level.
    level: ConsistencyLevel | None = None
    is_read: bool = False
    #: Whether it shows what is written now: with the token of the client's last write.
    sees_writes: bool = False
    writes: bool = False
    #: Later pages repeat the warnings of the first.
    shows_warnings: bool = True
    #: Takes each warning of the answer.
    on_warning: Callable[[Json], None] = lambda warning: warn(str(warning.get("message", "")))
    #: Whether it is repeated for as long as the server reports progress.
    follows_progress: bool = True
    again: Callable[[T], bool] = lambda _: False

    def all_headers(
        self, request_id: str, token: str | None, default_level: ConsistencyLevel | None
    ) -> dict[str, str]:
        # A proxy may replace the first.
        headers = {**self.headers, "X-Request-Id": request_id, "Idempotency-Key": request_id}
        if token is not None:
            headers["X-Session-Token"] = token
        level = self.level or (default_level if self.is_read else None)
        if level is not None:
            headers["X-Consistency-Level"] = level.value
        if self.body is not None:
            headers["Content-Type"] = "application/json"
        return headers


def request_id_of(given: str | None) -> str:
    """The caller's id of a request, or a new one."""
    if given:
        return _values.request_id_of(given)
    # A random UUID, in a quarter of the time that the module uuid takes.
    digits = os.urandom(16).hex()
    return f"{digits[:8]}-{digits[8:12]}-4{digits[13:16]}-a{digits[17:20]}-{digits[20:]}"


def time_limit(timeout_seconds: float | None) -> dict[str, str]:
    """The header that asks the server for more time than the 30 s that it takes by itself."""
    if timeout_seconds is None or timeout_seconds <= SERVER_SECONDS:
        return {}
    return {"X-Timeout-Ms": str(int(min(timeout_seconds, SERVER_SECONDS_MAX) * 1_000))}


def answer_within(timeout_seconds: float | None) -> dict[str, str]:
    """The header with which a server reports its progress before a hurried client stops waiting."""
    if timeout_seconds is None or timeout_seconds >= SERVER_SECONDS:
        return {}
    return {"X-Timeout-Ms": str(max(1, int(timeout_seconds * 1_000)))}


def parse_json(content: bytes) -> Json | None:
    """The object in an answer, None when it is not one."""
    try:
        body = msgspec.json.decode(content)
    except msgspec.DecodeError, ValueError:
        try:
            # The slower parser also takes what metadata may hold, such as the number 1e400.
            body = json.loads(content)
        except ValueError:
            return None
    return body if isinstance(body, dict) else None


def answer_of(response: Response | httpx.Response, request_id: str) -> Answer:
    """The answer in a response below 400.

    Raises:
        VecraftError: when another program than Vecraft answered.
    """
    body = parse_json(response.content)
    if body is None or response.status_code >= 300:
        raise not_vecraft(response.status_code, request_id, response.headers.get("location"))
    return Answer(
        status=response.status_code,
        body=body,
        token=response.headers.get("x-session-token"),
        request_id=response.headers.get("x-request-id", request_id),
    )


def refuses_token(error: VecraftError) -> bool:
    """Whether the server does not take the session token: it was restored, or is another one."""
    return error.code in ("incarnation_changed", "invalid_token") or (
        error.code == "stamp_in_future" and error.field == "session_token"
    )


def result_of[T](call: Call[T], answer: Answer) -> T:
    """What the call returns.

    Raises:
        VecraftError: when another program than Vecraft answered.
    """
    try:
        return call.parse(answer)
    except (KeyError, TypeError, ValueError, AttributeError) as e:
        raise not_vecraft(answer.status, answer.request_id) from e


def not_vecraft(status: int, request_id: str, location: str | None = None) -> VecraftError:
    """The error of an answer that Vecraft does not give, such as the page of a proxy."""
    to = f", a redirect to {location}" if location else ""
    return VecraftError(
        f"the answer is not one of Vecraft (status {status}{to}): check the endpoint",
        status=status,
        code="unexpected_answer",
        request_id=request_id,
    )


def error_code(content: bytes) -> str | None:
    """The code of an error, None when the answer is not one of Vecraft's."""
    body = parse_json(content)
    error = body.get("error") if body else None
    return error.get("code") if isinstance(error, dict) else None


def to_error(status: int, content: bytes, request_id: str) -> VecraftError:
    body = parse_json(content) or {}
    error = body.get("error")
    if not isinstance(error, dict):
        error = {}
    code = error.get("code", f"http_{status}")
    return error_for(status, code)(
        error.get("message", f"the server answered {status}"),
        status=status,
        code=code,
        field=error.get("field"),
        request_id=error.get("request_id", request_id),
        progress=error.get("progress") is True,
    )
