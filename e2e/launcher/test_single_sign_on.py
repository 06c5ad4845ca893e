"""The task "Single sign-on" of access.md, with the OpenID provider oidc-provider from npm."""

from __future__ import annotations

import base64
import hashlib
import re
import secrets
import shutil
import subprocess
import textwrap
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest
from vecraft_client import AuthenticationError, PermissionDeniedError, VecraftClient

from machine import needs
from pages import Command, Reader, text_of
from program import TIMEOUT_S, Program, until

PACKAGE = "oidc-provider@8.8.1"


class Provider:
    """A process of provider.mjs, and a browser that signs in at it."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._start(0)

    def _start(self, port: int) -> None:
        log = self._directory / "provider.log"
        with log.open("wb") as output:
            self._process = subprocess.Popen(
                ["node", "provider.mjs", str(port)],
                cwd=self._directory,
                stdout=output,
                stderr=subprocess.STDOUT,
            )

        def announced() -> re.Match[str] | None:
            assert self._process.poll() is None, log.read_text()
            return re.search(r"^ready at (\S+)\n", log.read_text(), re.MULTILINE)

        self.url: str = until(announced, "the provider")[1]

    def stop(self) -> None:
        self._process.kill()
        self._process.wait()

    def restart_with_another_key(self) -> None:
        self.stop()
        self._start(httpx.URL(self.url).port or 0)

    def _browser(self) -> httpx.Client:
        return httpx.Client(
            base_url=self.url, follow_redirects=True, timeout=TIMEOUT_S, trust_env=False
        )

    def sign_in(self, person: str) -> dict[str, str]:
        """The tokens of the authorization code flow with PKCE."""
        verifier = secrets.token_urlsafe(48)
        digest = hashlib.sha256(verifier.encode()).digest()
        client = {"client_id": "cli", "redirect_uri": f"{self.url}/done"}
        request = {
            "response_type": "code",
            "scope": "openid search",
            "code_challenge": base64.urlsafe_b64encode(digest).decode().rstrip("="),
            "code_challenge_method": "S256",
        }
        with self._browser() as browser:
            page = browser.get("/auth", params=client | request)
            page = browser.post(page.url, data={"prompt": "login", "login": person})
            page = browser.post(page.url, data={"prompt": "consent"})
            grant = {"grant_type": "authorization_code", "code": page.url.params["code"]}
            answer = browser.post("/token", data=client | grant | {"code_verifier": verifier})
        return dict(answer.raise_for_status().json())

    def token_of_the_service(self) -> str:
        with self._browser() as browser:
            grant = {"grant_type": "client_credentials", "scope": "search"}
            answer = browser.post("/token", data=grant, auth=("loader", "of-the-test"))
        return str(answer.raise_for_status().json()["access_token"])


@pytest.fixture
def provider(tmp_path: Path) -> Iterator[Provider]:
    needs("Node.js with npm", "npm", "--version")
    directory = tmp_path / "provider"
    directory.mkdir()
    shutil.copy(Path(__file__).with_name("provider.mjs"), directory)
    options = ["--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"]
    subprocess.run(["npm", "install", "--prefix", directory, *options, PACKAGE], check=True)
    started = Provider(directory)
    yield started
    started.stop()


def steps() -> list[Command]:
    section = text_of("operations/access.md").split("\n## Single sign-on\n")[1].split("\n## ")[0]
    blocks = re.findall(r"^ *```bash\n(.*?)^ *```", section, re.DOTALL | re.MULTILINE)
    return [Command(textwrap.dedent(block)) for block in blocks]


@pytest.mark.last_tier
def test_people_and_services_of_a_provider(program: Program, provider: Provider) -> None:
    settings, start, grant, use = steps()
    reader = Reader(program)
    reader.placeholders["https://login.example.org"] = provider.url
    reader.run(settings)
    server = reader.serve(start)
    reader.variables["VECRAFT_ENDPOINT"] = server.endpoint
    reader.run(grant)

    ana = provider.sign_in("ana")
    file = program.directory / "token"
    file.write_text(ana["access_token"])
    tool = program.directory / "get-token"
    tool.write_text(f"#!/bin/sh\ncat '{file}'\n")
    tool.chmod(0o755)
    assert "sso:ana" in reader.run(use)

    def search(token: str) -> None:
        with VecraftClient(server.endpoint, api_key=token) as client:
            client.vector_search([1, 0, 0], collection="handbook")

    search(provider.token_of_the_service())
    with pytest.raises(PermissionDeniedError, match=r"records\.read"):
        search(provider.sign_in("bob")["access_token"])
    with pytest.raises(AuthenticationError, match="aud does not name vecraft"):
        search(ana["id_token"])

    with VecraftClient(server.endpoint, token_command=str(tool)) as running:
        running.vector_search([1, 0, 0], collection="handbook")
        provider.restart_with_another_key()
        renewed = provider.sign_in("ana")["access_token"]
        file.write_text(renewed)
        search(renewed)
        with pytest.raises(AuthenticationError, match="not signed with a key of its issuer"):
            search(ana["access_token"])
        # The client still has the former token, and runs the command again when it is refused.
        running.vector_search([1, 0, 0], collection="handbook")
        provider.stop()
        running.vector_search([1, 0, 0], collection="handbook")

    signature = ana["access_token"].rpartition(".")[2]
    assert signature not in server.log()
