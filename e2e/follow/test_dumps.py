"""`import` reads what COPY writes, or names the cause."""

import json
import os
import random
from pathlib import Path
from typing import Any

import pytest

from moving_page import assert_moved
from shop import Shop

TEXT = 'one\ntwo\t\\ "quoted", ü'


def has_pgvector(shop: Shop) -> bool:
    return bool(shop.sql("SELECT 1 FROM pg_available_extensions WHERE name = 'vector'"))


def fill(shop: Shop, vectors: list[list[float]]) -> None:
    """Without pgvector, a text stands for its type, which COPY writes in the same form."""
    shop.sql("CREATE EXTENSION vector" if has_pgvector(shop) else "CREATE DOMAIN vector AS text")
    shop.sql(
        "CREATE TABLE books (id int, embedding vector, title text, in_stock bool, details jsonb)"
    )
    with shop.connect() as sql:
        for n, vector in enumerate(vectors, 5):
            row = (
                n,
                json.dumps(vector, separators=(",", ":")),
                TEXT,
                n % 2 == 0,
                json.dumps({"year": n}),
            )
            sql.execute("INSERT INTO books VALUES (%s, %s, %s, %s, %s)", row)


def dump(shop: Shop, query: str, options: str) -> Path:
    file: Path = shop.folder / "dump"
    with shop.connect() as sql, sql.cursor().copy(f"COPY ({query}) TO STDOUT {options}") as copy:
        file.write_bytes(b"".join(copy))
    return file


def imported(shop: Shop, file: Path, *options: str, code: int = 0) -> str:
    arguments = ("import", file, "--collection", shop.name, "--no-wait", *options)
    return str(shop.server.run(*arguments, code=code).stderr)


def stored(shop: Shop) -> dict[str, Any]:
    records = shop.client.scroll(shop.name, include=["vector", "metadata"])
    return {record.id: (record.vector, record.metadata) for record in records}


@pytest.mark.parametrize("options", ["(FORMAT csv)", pytest.param("", marks=pytest.mark.last_tier)])
def test_a_dump_without_a_header_loses_no_row(options: str, shop: Shop) -> None:
    fill(shop, [[1, 2], [3, 4]])
    file = dump(shop, "SELECT id, embedding, title, in_stock FROM books", options)
    assert "line 1 holds a vector, so the file has no header" in imported(shop, file, code=1)
    printed = imported(shop, file, "--id-field", "column1")
    assert "If they are booleans, use --schema column4=bool" in printed.replace("'", "")
    assert ("export with (FORMAT csv, HEADER)" in printed) == (options == "")
    assert {id: vector for id, (vector, _) in stored(shop).items()} == {"5": [1, 2], "6": [3, 4]}


@pytest.mark.last_tier
def test_rows_as_json_keep_their_vectors(shop: Shop) -> None:
    fill(shop, [[1, 2]])
    [(line,)] = shop.sql(
        "SELECT row_to_json(b)::text FROM (SELECT id, title AS text, embedding FROM books) b"
    )
    (shop.folder / "a.jsonl").write_text(line)
    imported(shop, shop.folder / "a.jsonl")
    assert stored(shop) == {"5": ([1, 2], {"text": TEXT})}


@pytest.mark.last_tier
def test_the_recipe_for_pgvector(shop: Shop) -> None:
    chance = random.Random(1)
    vectors = [[round(chance.gauss(0, 1), 3) for _ in range(8)] for _ in range(60)]
    fill(shop, vectors[:50])
    nearest = "SELECT id::text, embedding <=> '{}' FROM books ORDER BY 2 LIMIT 10"
    searches = [(q, shop.sql(nearest.format(q))) for q in vectors[50:] if has_pgvector(shop)]
    path = f"{shop.postgres.programs}{os.pathsep}{os.environ['PATH']}"
    variables = {"DATABASE_URL": shop.url, "PATH": path}
    assert assert_moved("pgvector", shop.server, shop.folder, searches, variables) == {
        str(n): {"title": TEXT, "in_stock": n % 2 == 0, "details": f'{{"year": {n}}}', "year": n}
        for n in range(5, 55)
    }
