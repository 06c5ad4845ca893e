"""A folder that is replaced, moved or deleted while it is open, as happens in a notebook."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

import vecraft


def write(db: vecraft.Database, id: str) -> None:
    db.create_collection("docs", dimension=2).upsert({"id": id, "vector": [1, 0]})


def ids(db: vecraft.Database) -> list[str]:
    return sorted(record.id for record in db.client.scroll("docs"))


def assert_refuses(db: vecraft.Database) -> None:
    with pytest.raises(vecraft.VecraftError, match="deleted, moved or replaced") as raised:
        write(db, "lost")
    assert raised.value.code == "folder_changed"


def test_connect_opens_what_is_there_now_and_the_earlier_handle_refuses(tmp_path: Path) -> None:
    data, copy, moved = tmp_path / "data", tmp_path / "copy", tmp_path / "moved"
    first = vecraft.connect(data)
    write(first, "good")
    # Checkpoints are left out because the server may be renaming their files.
    shutil.copytree(data, copy, ignore=shutil.ignore_patterns("nodes"))
    write(first, "bad")

    data.rename(tmp_path / "discarded")
    shutil.copytree(copy, data)
    second = vecraft.connect(data)
    assert ids(second) == ["good"]
    write(second, "new")
    assert_refuses(first)
    first.close()

    data.rename(moved)
    assert_refuses(second)
    third = vecraft.connect(moved)
    assert ids(third) == ["good", "new"]
    assert not data.exists()

    shutil.rmtree(moved)
    with vecraft.connect(moved) as fresh:
        assert fresh.collections() == []
        assert_refuses(third)
        second.close()
        third.close()
        write(fresh, "again")
        assert ids(fresh) == ["again"]
