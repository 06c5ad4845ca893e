"""A server that tests write tables into, with `import` and with `upload`."""

from __future__ import annotations

import uuid
from pathlib import Path
from typing import Any

import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import vecraft

from program import Server

Stored = dict[str, tuple[Any, dict[str, Any]]]


class Target:
    """Writes each table into a new collection, and returns what that holds afterwards."""

    def __init__(self, server: Server, db: vecraft.Database, directory: Path) -> None:
        self.db = db
        self.directory = directory
        self.names: list[str] = []
        self.printed = ""
        self.server = server

    def new(self, **definition: Any) -> vecraft.Collection:
        return self.db.create_collection(self.name(), shards=1, **definition)

    def uploaded(self, data: Any, **definition: Any) -> Stored:
        collection = self.new(**(definition or {"dimension": 2}))
        collection.upload(data)
        return self.stored(collection.name)

    def imported(self, file: Path | str, *options: str, into: str | None = None) -> Stored:
        name = into or self.name()
        done = self.server.run("import", file, "--collection", name, "--no-wait", *options)
        self.printed = done.stderr + done.stdout
        return self.stored(name)

    def refusal(self, file: Path | str, *options: str) -> str:
        done = self.server.run("import", file, "--collection", self.name(), *options, code=None)
        assert done.returncode != 0, done.stdout
        return done.stderr

    def parquet(self, table: pa.Table | pd.DataFrame, **options: Any) -> Path:
        file = self.directory / "table.parquet"
        if isinstance(table, pd.DataFrame):
            table.to_parquet(file, **options)
        else:
            pq.write_table(table, file, **options)
        return file

    def text(self, name: str, content: str) -> Path:
        (self.directory / name).write_text(content)
        return self.directory / name

    def stored(self, name: str) -> Stored:
        records = self.db.client.scroll(
            name, include=["metadata", "vector"], consistency_level="strong"
        )
        return {record.id: (record.vector, record.metadata) for record in records}

    def name(self) -> str:
        self.names.append(f"tables-{uuid.uuid4().hex[:12]}")
        return self.names[-1]


def metadata(stored: Stored) -> dict[str, dict[str, Any]]:
    return {id: fields for id, (_, fields) in stored.items()}
