"""Qdrant's REST API as plain HTTP: what Python's client hides or no longer sends."""

from __future__ import annotations

import re
import socket
from collections.abc import Iterator
from typing import Any

import httpx
import pytest

from program import TIMEOUT_S, Server, free_port, until

COLLECTION = "/collections/Plain%20HTTP"
POINTS = f"{COLLECTION}/points"


@pytest.fixture(scope="module")
def http(qdrant_port: int) -> Iterator[httpx.Client]:
    url = f"http://127.0.0.1:{qdrant_port}"
    with httpx.Client(base_url=url, timeout=TIMEOUT_S, trust_env=False) as client:
        definition = {"vectors": {"size": 2, "distance": "Dot"}, "sparse_vectors": {}}
        assert result(client.put(COLLECTION, json=definition)) is True
        points = [{"id": i, "vector": [i, 1], "payload": {"odd": i % 2}} for i in range(5)]
        result(client.put(f"{POINTS}?wait=true", json={"points": points}))
        yield client
        result(client.delete(COLLECTION))


def result(response: httpx.Response) -> Any:
    assert response.status_code == 200, response.text
    body = response.json()
    assert body["status"] == "ok" and body["time"] > 0
    return body["result"]


def error(response: httpx.Response, status: int) -> str:
    assert response.status_code == status, response.text
    assert response.json().keys() == {"status", "time"}
    assert response.headers["x-request-id"]
    return str(response.json()["status"]["error"])


def ids(hits: list[dict[str, Any]]) -> list[Any]:
    return [hit["id"] for hit in hits]


def test_the_searches_of_older_clients(http: httpx.Client) -> None:
    search = {"vector": [1, 0], "limit": 2, "offset": 0, "with_vector": False}
    hits = result(http.post(f"{POINTS}/search", json=search))
    assert [(hit["id"], hit["score"], hit.get("payload")) for hit in hits] == [
        (4, 4, None),
        (3, 3, None),
    ]
    named = {"vector": {"name": "", "vector": [-1, 0]}, "limit": 1}
    both = result(http.post(f"{POINTS}/search/batch", json={"searches": [search, named]}))
    assert [*map(ids, both)] == [[4, 3], [0]]

    like = {"positive": [4], "negative": [[0, 1]], "limit": 2}
    assert ids(result(http.post(f"{POINTS}/recommend", json=like))) == [3, 2]
    (again,) = result(http.post(f"{POINTS}/recommend/batch", json={"searches": [like]}))
    assert ids(again) == [3, 2]

    def groups(path: str, request: dict[str, Any]) -> list[Any]:
        grouped = {**request, "group_by": "odd", "group_size": 1, "limit": 2}
        found = result(http.post(f"{POINTS}/{path}/groups", json=grouped))["groups"]
        return [(group["id"], ids(group["hits"])) for group in found]

    assert groups("search", {"vector": [1, 0]}) == [(0, [4]), (1, [3])]
    assert groups("recommend", like) == [(1, [3]), (0, [2])]


def test_one_point_and_the_last_page(http: httpx.Client) -> None:
    assert result(http.get(f"{POINTS}/3")) == {"id": 3, "payload": {"odd": 1}, "vector": [3, 1]}
    assert error(http.get(f"{POINTS}/8"), 404) == "Not found: No point with id 8 found"
    page = http.post(f"{POINTS}/scroll?consistency=2&timeout=60", json={"offset": 4})
    assert result(page) == {"points": [{"id": 4, "payload": {"odd": 0}}], "next_page_offset": None}
    assert page.headers["x-consistency-achieved"] == "strong"


def test_a_payload_keeps_its_texts_and_numbers(http: httpx.Client) -> None:
    payload = {"z": 2**70, "a": [-(2**63), 0.1, 1e300, None], "\U0001f600\n": {"": '"\u0000'}}
    result(http.put(POINTS, json={"points": [{"id": "a/b", "vector": {}, "payload": payload}]}))
    assert result(http.get(f"{POINTS}/a%2Fb")) == {"id": "a/b", "payload": payload, "vector": {}}
    result(http.post(f"{POINTS}/delete", json={"points": ["a/b"]}))


@pytest.mark.parametrize(
    ("request_line", "body", "status", "text"),
    [
        (f"POST {POINTS}/query", '{"query": [1, 0', 400, "ends too early"),
        (f"POST {POINTS}/query", '{"filter": {"mst": []}}', 400, "input: filter.mst: unknown"),
        (f"POST {POINTS}/query", '{"limit": 0}', 422, "Validation error in JSON body: [limit: "),
        (f"POST {POINTS}/query?timeout=0", "{}", 422, "timeout: value 0 invalid"),
        (f"PUT {POINTS}", '{"points": [{"id": 1, "payload": {}}]}', 400, "missing field `vector`"),
        ("PUT /collections/none", '{"shard_number": 0}', 422, "shard_number: value 0 invalid"),
        ("PUT /collections/a*b", "{}", 422, "path parameters: [collection_name: "),
        (f"POST {COLLECTION}/snapshots", "", 400, "vecraft collection restore"),
        (f"POST {POINTS}/query?timeout=soon", "{}", 400, "timeout: a whole number"),
        (f"POST {POINTS}/query?consistency=most", "{}", 400, "known are all, majority, quorum"),
        (f"PUT {POINTS}?wait=yes", '{"points": []}', 400, "wait: true or false"),
        (f"PUT {POINTS}", r'{"points": [{"id": 9, "payload": {"\ud800": 1}}]}', 400, "surrogate"),
        (f"POST {POINTS}/count", '{"filter":' + '{"must":' * 100, 400, "max-json-depth"),
        ("POST /collections/absent/points/count", "{}", 404, "Collection `absent` doesn't exist!"),
        (f"POST {POINTS}/search/matrix/pairs", "{}", 400, "matrix: Vecraft does not support"),
        (f"PUT {COLLECTION}/shards", '{"shard_key": "a"}', 400, "tenancy"),
        (f"PUT {COLLECTION}/snapshots/recover?wait=true", "{}", 400, "QdrantClient.migrate"),
        ("POST /snapshots", "", 409, "archive"),
        ("GET /v1/collections", "", 404, "Vecraft's own API is on the port of --port"),
        ("DELETE /collections", "", 405, "GET"),
    ],
)
def test_errors(http: httpx.Client, request_line: str, body: str, status: int, text: str) -> None:
    assert text in error(http.request(*request_line.split(), content=body), status)


def test_what_is_unknown_is_ignored_with_a_warning(http: httpx.Client) -> None:
    answer = http.post(f"{POINTS}/query/?wait=true", json={"query": [1, 0], "limt": 1})
    assert len(result(answer)["points"]) == 5
    warnings = answer.json()["warnings"]
    assert [(w["code"], w["field"]) for w in warnings] == [("ignored", "wait"), ("ignored", "limt")]
    assert "limit" in warnings[1]["message"]
    assert "warnings" not in http.post(f"{POINTS}/count?timeout=60", json={}).json()
    assert result(http.get("/collections/")) == result(http.get("/collections"))


def test_settings_that_do_not_hold_are_named(http: httpx.Client) -> None:
    def warned(answer: httpx.Response) -> list[str]:
        result(answer)
        return [warning["field"] for warning in answer.json().get("warnings", [])]

    path = "/collections/settings"
    definition = {
        "vectors": {"size": 1, "distance": "Dot"},
        "strict_mode_config": {"enabled": True},
    }
    assert warned(http.put(path, json=definition)) == ["strict_mode_config"]
    change = {"strict_mode_config": {"enabled": False}, "hnsw_config": {"m": 32}}
    assert warned(http.patch(path, json=change)) == ["hnsw_config.m"]
    index = {"field_name": "t", "field_schema": {"type": "text", "stopwords": "hebrew"}}
    assert warned(http.put(f"{path}/index", json=index)) == ["field_schema.stopwords"]

    described = result(http.get(path))
    assert described["config"]["hnsw_config"]["m"] == 32
    assert described["config"]["quantization_config"] is None
    graphs, words = (warning["message"] for warning in described["warnings"])
    assert "the graphs keep m = 16" in graphs and "no stop words of hebrew" in words
    assert warned(http.patch(path, json={"hnsw_config": {"m": 16}})) == []
    result(http.delete(path))


def test_health_and_the_state_of_the_service(http: httpx.Client, shared_server: Server) -> None:
    assert [http.get(path).status_code for path in ("/healthz", "/livez", "/readyz")] == [200] * 3
    assert result(http.get("/cluster")) == {"status": "disabled"}
    telemetry = result(http.get("/telemetry?details_level=3"))
    assert telemetry["id"] == shared_server.call("GET", "/v1/cluster")["cluster_id"]
    assert telemetry["app"] == {"name": "Vecraft", "version": http.get("/").json()["version"]}
    assert len(http.get("/").json()["commit"]) == 40
    assert http.get("/livez").text == "healthz check passed"
    listed = result(http.get("/collections"))["collections"]
    assert telemetry["collections"]["number_of_collections"] == len(listed)
    assert result(http.get("/snapshots")) == result(http.get(f"{COLLECTION}/snapshots")) == []


def test_pages_of_other_sites_and_wrong_keys_are_refused(http: httpx.Client) -> None:
    foreign = {"Origin": "https://example.org"}
    assert "--allow-host" in error(http.post(f"{POINTS}/query", json={}, headers=foreign), 403)
    assert "needs no key" in error(http.get("/collections", headers={"api-key": "wrong"}), 401)


def test_an_empty_key_is_none(http: httpx.Client) -> None:
    for headers in {"api-key": ""}, {"Authorization": "Bearer"}, {"Authorization": ""}:
        assert "collections" in result(http.get("/collections", headers=headers))


def exchange(port: int, body: str, length: int | None = None) -> str:
    """Sends a query with one write, as a client must for the direct path."""
    head = "POST /collections/direct/points/query HTTP/1.1\r\nHost: localhost\r\n"
    with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as connection:
        connection.sendall(f"{head}Content-Length: {length or len(body)}\r\n\r\n{body}".encode())
        answer = b""
        while not answer.endswith(b"}") and (part := connection.recv(1 << 16)):
            answer += part
    return answer.decode()


def test_a_body_over_the_limit_is_refused_unread(qdrant_port: int) -> None:
    answer = exchange(qdrant_port, "{", 65 << 20)
    assert answer.startswith("HTTP/1.1 413")
    assert '{"status":{"error":"the body is over the limit' in answer


def test_a_short_query_takes_the_direct_path_and_is_measured(
    http: httpx.Client, qdrant_port: int
) -> None:
    def metric(pattern: str) -> float:
        found = re.search(rf"^{pattern} (\S+)", http.get("/metrics").text, re.MULTILINE)
        return float(found[1]) if found else 0

    result(http.put("/collections/direct", json={"vectors": {"size": 1, "distance": "Dot"}}))
    result(
        http.put(
            "/collections/direct/points?wait=true", json={"points": [{"id": 7, "vector": [2]}]}
        )
    )
    before = metric("vecraft_gateway_direct_searches_total")

    def is_direct() -> bool:
        assert '"points":[{"id":7,' in exchange(qdrant_port, '{"query": [1]}')
        return metric("vecraft_gateway_direct_searches_total") > before

    until(is_direct, "a query on the direct path")
    route = re.escape('route="POST /collections/{collection}/points/query",status="200"')
    assert metric(rf"vecraft_gateway_request_seconds_count\{{.*{route}.*\}}") > 0
    result(http.delete("/collections/direct"))


def test_small_numbers_fit_javascript_and_keep_their_order(program) -> None:
    port = free_port()
    program.serve("--data", "data", "--qdrant-port", port, "--qdrant-small-numbers")
    with httpx.Client(base_url=f"http://127.0.0.1:{port}", trust_env=False) as http:
        result(http.put(COLLECTION, json={"vectors": {"size": 1, "distance": "Dot"}}))
        operations = [
            result(http.put(f"{POINTS}?wait=true", json={"points": [{"id": i, "vector": [-i]}]}))
            for i in range(20)
        ]
        hits = result(http.post(f"{POINTS}/query", json={"query": [1], "limit": 20}))["points"]
    numbers = [operation["operation_id"] for operation in operations]
    assert numbers == sorted(set(numbers)) and numbers[-1] < 2**53
    assert [hit["version"] for hit in hits] == numbers
