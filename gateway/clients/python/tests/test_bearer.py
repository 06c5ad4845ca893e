"""Tokens from a file or a command."""

from __future__ import annotations

import base64
import json
import pickle
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from socket_server import Request, SocketServer, echo, response

from vecraft_client import AsyncVecraftClient, AuthenticationError, VecraftClient, _bearer
from vecraft_client.errors import InvalidValueError


class Guarded(SocketServer):
    """Accepts one token."""

    def __init__(self) -> None:
        super().__init__()
        self.accepted = "one"
        self.default = self._answer

    def _answer(self, request: Request) -> bytes:
        if request.header("Authorization") == f"Bearer {self.accepted}":
            return echo(request)
        return response({"error": {"code": "unauthenticated", "message": "no"}}, status=401)


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Iterator[Guarded]:
    monkeypatch.delenv("VECRAFT_API_KEY", raising=False)
    guarded = Guarded()
    yield guarded
    guarded.close()


def ending_at(second: int) -> str:
    claims = base64.urlsafe_b64encode(json.dumps({"exp": second}).encode()).decode()
    return f"e30.{claims.rstrip('=')}.c2ln"


def test_a_replaced_file_is_read_when_its_former_token_is_refused(
    server: Guarded, tmp_path: Path
) -> None:
    file = tmp_path / "token"
    file.write_text("\ufeffone\r\n", encoding="utf-8")
    with VecraftClient(server.endpoint, token_file=file) as client:
        client.get("c", "a")
        server.accepted = "second-token"
        file.write_text("second-token\n")
        client.get("c", "a")
        assert b"second-token" not in pickle.dumps(client)
        with pickle.loads(pickle.dumps(client)) as copy:
            copy.get("c", "a")
        server.accepted = "three"
        before = len(server.requests)
        with pytest.raises(AuthenticationError):
            client.get("c", "a")
        assert len(server.requests) == before + 1


async def test_a_command_runs_again_a_minute_before_its_token_ends(
    server: Guarded, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = tmp_path / "token"

    async def call_at(second: int, expected: str) -> None:
        monkeypatch.setattr(_bearer, "now", lambda: second)
        server.accepted = expected
        before = len(server.requests)
        await client.get("c", "a")
        assert len(server.requests) == before + 1

    async with AsyncVecraftClient(server.endpoint, token_command=f"cat '{file}'") as client:
        file.write_text(ending_at(1200))
        await call_at(1000, ending_at(1200))
        file.write_text(ending_at(1400))
        await call_at(1139, ending_at(1200))
        await call_at(1140, ending_at(1400))
        file.unlink()
        await call_at(1399, ending_at(1400))
        with pytest.raises(InvalidValueError, match="exit code 1"):
            await call_at(1400, "none")


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ({"token_file": "/none/token"}, "/none/token cannot be read"),
        ({"token_command": "echo hidden; exit 3"}, "exit code 3"),
        ({"token_command": "echo '\"hidden\"'"}, "without quotes"),
        ({"token_command": "true"}, "must print one token"),
        ({"token_command": ["echo", "hidden"]}, "as one text"),
        ({"token_command": "true", "api_key": "hidden"}, "exclude each other"),
    ],
)
def test_mistakes_are_named_without_the_secret(
    server: Guarded, options: dict[str, Any], reason: str
) -> None:
    with (
        pytest.raises(InvalidValueError, match=reason) as raised,
        VecraftClient(server.endpoint, **options) as client,
    ):
        client.get("c", "a")
    assert "hidden" not in str(raised.value)
    assert not server.requests


def test_an_argument_counts_before_the_environment_and_there_a_key_first(
    server: Guarded, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def sent(**options: Any) -> str | None:
        server.default = echo
        with VecraftClient(server.endpoint, **options) as client:
            client.get("c", "a")
        return server.requests[-1].header("Authorization")

    (tmp_path / "token").write_text("file")
    monkeypatch.setenv("VECRAFT_TOKEN_COMMAND", "echo command")
    assert sent() == "Bearer command"
    monkeypatch.setenv("VECRAFT_TOKEN_FILE", str(tmp_path / "token"))
    assert sent() == "Bearer file"
    monkeypatch.setenv("VECRAFT_API_KEY", "key")
    assert sent() == "Bearer key"
    assert sent(token_command="echo given") == "Bearer given"
    assert sent(api_key="") is None
