"""The official MCP client against `/mcp` and against `vecraft mcp`, as agents.md has them."""

from __future__ import annotations

import asyncio
import json
import os
import re
import signal
import subprocess
from pathlib import Path
from typing import Any

import httpx
import pytest
import vecraft
from mcp import Client, StdioServerParameters
from mcp.types import TextContent

from pages import text_of
from program import LAUNCHER, TIMEOUT_S, Program, Server, until

READING = [
    "list_collections",
    "describe_collection",
    "search",
    "evaluate",
    "get_records",
    "record_history",
]
WRITING = ["add_documents", "delete_records", "create_collection"]


async def call(client: Client, tool: str, **arguments: object) -> Any:
    result = await client.call_tool(tool, arguments)
    [content] = result.content
    assert isinstance(content, TextContent)
    assert not result.is_error, content.text
    return json.loads(content.text)


async def names(client: Client) -> list[str]:
    return [tool.name for tool in (await client.list_tools()).tools]


async def use_every_tool(client: Client, name: str) -> None:
    assert await names(client) == READING + WRITING
    await call(client, "create_collection", collection=name)
    documents = [
        {"id": "cat", "text": "Die Katze schläft 🐈", "metadata": {"age": 3}},
        {"id": "dog", "text": "Dogs run", "metadata": {"age": 5}},
    ]
    added = await call(client, "add_documents", collection=name, documents=documents)
    assert added["ids"] == ["cat", "dog"]
    found = await call(client, "search", collection=name, text="katze", filter="age < 4")
    assert [hit["metadata"]["text"] for hit in found["results"]] == [documents[0]["text"]]
    await call(client, "delete_records", collection=name, ids=["cat"])
    past = await call(client, "get_records", collection=name, ids=["cat"], as_of=found["as_of"])
    assert past["records"][0]["metadata"]["age"] == 3
    history = await call(client, "record_history", collection=name, id="cat")
    assert [version["kind"] for version in history["versions"]] == ["delete", "upsert"]
    assert (await call(client, "describe_collection", collection=name))["records"] == 1
    assert name in [one["name"] for one in (await call(client, "list_collections"))["collections"]]
    assert (await client.call_tool("search", {"collection": name, "k": 0})).is_error


def command(program: Program, *arguments: str, **variables: str) -> StdioServerParameters:
    environment = program.environment(variables)
    return StdioServerParameters(
        command=LAUNCHER, args=["mcp", *arguments], env=environment, cwd=program.directory
    )


# In the mode "auto" a busy machine would make the client give up on the newer revision.
@pytest.mark.parametrize("mode", ["2026-07-28", "legacy"])
@pytest.mark.parametrize("transport", ["http", "stdio"])
def test_every_tool(shared_server: Server, program: Program, transport: str, mode: str) -> None:
    async def work() -> None:
        address = shared_server.endpoint + "/mcp"
        server = address if transport == "http" else command(program, address)
        async with Client(server, mode=mode) as client:
            assert client.protocol_version == ("2025-11-25" if mode == "legacy" else mode)
            await use_every_tool(client, f"mcp-{transport}-{mode}")

    asyncio.run(work())


def test_the_options_bind_the_model(shared_server: Server, program: Program) -> None:
    agent = command(program, shared_server.endpoint, "--tenant", "acme", "--max-chars", "4000")

    async def work() -> None:
        async with Client(agent) as client:
            assert (await call(client, "create_collection", collection="mcp-own"))["tenancy"]
            documents = [{"text": "word " * 1_000}]
            await call(client, "add_documents", collection="mcp-own", documents=documents)
            assert "4000 characters" in (await call(client, "search", collection="mcp-own"))["cut"]
            other = await client.call_tool("search", {"collection": "mcp-own", "tenant": "globex"})
            assert other.is_error

    asyncio.run(work())


def test_the_documented_program(shared_server: Server, capsys: pytest.CaptureFixture[str]) -> None:
    [code] = re.findall(r"```python\n(.*?)```", text_of("guides/agents.md"), re.DOTALL)
    exec(code.replace("http://localhost:8750", shared_server.endpoint), {})
    assert "Cats sleep all day" in capsys.readouterr().out


def test_standard_output_has_only_answers(shared_server: Server, program: Program) -> None:
    lines = [
        '{"jsonrpc": "2.0", "id": "tools", "method": "tools/list"}\r',
        '{"jsonrpc": "2.0", "method": "notifications/initialized"}',
        "",
        "no JSON",
        '{"jsonrpc": "1.0", "id": 2, "method": "ping"}',
        json.dumps({"jsonrpc": "2.0", "id": 3, "method": "ping", "params": {"a": "x" * 9_000_000}}),
        '{"jsonrpc": "2.0", "id": 4, "method": "ping"}',
        '{"jsonrpc": "2.0", "id": 5, "method": "tools/call"}',
        '{"jsonrpc": "2.0", "id": 6, "method": "ping", "params": {"a": 1, "a": 2}}',
        json.dumps({"jsonrpc": "2.0", "id": 7, "method": "ping", "params": {"a": [0] * 500_000}}),
    ]
    done = subprocess.run(
        [LAUNCHER, "mcp", "--read-only"],
        input="\n".join(lines),
        env=program.environment({"VECRAFT_ENDPOINT": shared_server.endpoint}),
        capture_output=True,
        encoding="utf-8",
        timeout=TIMEOUT_S,
        check=True,
    )
    answers = {answer["id"]: answer for answer in map(json.loads, done.stdout.splitlines())}
    assert [tool["name"] for tool in answers.pop("tools")["result"]["tools"]] == READING
    codes = {id: answer.get("error", {}).get("code") for id, answer in answers.items()}
    assert codes == {None: -32700, 2: -32600, 3: -32600, 4: None, 5: -32602, 6: -32700, 7: -32600}


def server_of(folder: Path) -> int:
    return int(json.loads((folder / "endpoint.json").read_text())["pid"])


def test_a_folder_is_shared_with_python(program: Program) -> None:
    folder = program.directory / "my data"
    loaded = program.directory / "classes.log"
    options = f"{os.environ.get('VECRAFT_JAVA_OPTS', '')} -Xlog:class+load:file={loaded}-%p"
    agent = command(
        program,
        "~/my data",
        HOME=str(program.directory),
        VECRAFT_API_KEY="of another server",
        VECRAFT_JAVA_OPTS=options,
    )

    def classes() -> str:
        return Path(f"{loaded}-{server_of(folder)}").read_text()

    async def work() -> vecraft.Database:
        async with Client(agent) as client:
            await call(client, "create_collection", collection="notes")
            await call(client, "add_documents", collection="notes", documents=[{"text": "kept"}])
            before, _, after = classes().partition("io.vecraft.mcp.Protocol ")
            assert "program.cli.output.Output " in before, "the server was ready before"
            # Armeria itself looks for Reactor's schedulers.
            assert not re.search(r" (io\.modelcontextprotocol|reactor\.core\.publisher)\.", before)
            assert " io.modelcontextprotocol." in after
            return vecraft.connect(folder)

    with asyncio.run(work()) as database:
        first = server_of(folder)
        assert len(database.collection("notes").search("kept")) == 1
        assert server_of(folder) == first
    until(lambda: not (folder / "endpoint.json").exists(), "the end of the unused server")


def test_the_server_of_a_folder_is_started_again(program: Program) -> None:
    folder = program.directory / "data"

    async def work() -> None:
        async with Client(command(program, "data")) as client:
            await call(client, "create_collection", collection="notes")
            killed = server_of(folder)
            assert os.getpgid(killed) == killed, "signals to the agent's group must not reach it"
            os.kill(killed, signal.SIGKILL)
            until(lambda: not is_running(killed), "the end of the server")
            assert (await call(client, "describe_collection", collection="notes"))["records"] == 0
            endpoint = json.loads((folder / "endpoint.json").read_text())["endpoint"]
            admin = {"X-Api-Key": (folder / "admin.key").read_text().strip()}
            reader = {"name": "reader", "grants": ["read"]}
            made = httpx.post(f"{endpoint}/v1/keys", json=reader, headers=admin, timeout=TIMEOUT_S)
            key = made.json()["key"]
            async with Client(command(program, "data", "--api-key", key)) as second:
                assert await names(second) == READING

    asyncio.run(work())
    until(lambda: not (folder / "endpoint.json").exists(), "the end of the unused server")


def is_running(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True


def test_an_address_needs_the_usual_credentials(program: Program) -> None:
    server = program.serve("--data", "data", "--require-keys")
    admin = {"X-Api-Key": (program.directory / "data" / "admin.key").read_text().strip()}
    key = server.call("POST", "/v1/keys", {"name": "a", "grants": ["read"]}, headers=admin)["key"]

    async def tools(**variables: str) -> list[str]:
        async with Client(command(program, server.endpoint, **variables)) as client:
            return await names(client)

    assert asyncio.run(tools(VECRAFT_API_KEY=key)) == READING
    with pytest.raises(Exception) as refused:
        asyncio.run(tools())
    assert "set VECRAFT_API_KEY" in repr(refused.value)


def test_a_folder_that_cannot_be_served_is_named(program: Program) -> None:
    (program.directory / "file").touch()
    assert "is a file, not a folder" in program.run("mcp", "file", code=1).stderr
    assert "has no database" in program.run("mcp", "typo", "--read-only", code=2).stderr
    assert not (program.directory / "typo").exists()
    failed = program.run("mcp", "data", code=1, env={"VECRAFT_REPLICAS": "many"})
    assert "server.log" in failed.stderr
    assert failed.stdout == ""
