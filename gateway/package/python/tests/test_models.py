"""Local models from Python, and the example that searches a folder, with the real model."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest
from vecraft_client import InvalidArgumentError, VecraftError, VecraftWarning

import vecraft
from vecraft import _commands, _models

# The first tier downloads no model.
pytestmark = pytest.mark.ci_tier

MODEL = "Xenova/all-MiniLM-L6-v2"
EXAMPLE = Path(__file__).resolve().parents[4] / "examples/search_folder.py"
NOTES = [
    {"id": "cats", "text": "Cats sleep through most of the afternoon"},
    {"id": "rates", "text": "The bank raised its interest rates"},
]


def test_a_running_server_gets_the_model_that_its_caller_names(db: vecraft.Database) -> None:
    with pytest.raises(InvalidArgumentError, match="not allowed by the server"):
        db.client.create_collection("by-request", embedding="maker/unnamed")

    notes = db.create_collection("with-model", embedding=MODEL)
    notes.upload(NOTES)
    assert notes.dimension == 384
    assert notes.search("a napping kitten")[0].id == "cats"
    with pytest.warns(VecraftWarning, match="reads 256 tokens"):
        notes.search("kitten " * 300)
    db.drop(notes.name)


def test_a_folder_that_is_no_model_is_named(db: vecraft.Database, tmp_path: Path) -> None:
    with pytest.raises(VecraftError, match=f"{tmp_path} has no tokenizer.json"):
        db.create_collection("no-model", embedding=tmp_path)


def test_a_former_folder_can_name_a_new_one(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "lr=0.1").mkdir()
    assert _models.source_of("./lr=0.1") == _models.name_of(f"{tmp_path}/lr=0.1")
    moved = _models.source_of(f"./old=../{tmp_path.name}/lr=0.1")
    assert moved == f"{tmp_path}/old={tmp_path}/lr=0.1"
    assert _models.name_of(moved) == f"{tmp_path}/old"


@pytest.mark.last_tier
def test_an_import_may_name_the_folder_to_which_a_model_has_moved(
    db: vecraft.Database, tmp_path: Path
) -> None:
    cached = _commands.run(["model", "download", MODEL], "model_unavailable").strip()
    old = Path(shutil.copytree(cached, tmp_path / "old"))
    notes = db.create_collection("moved", embedding=old)
    new = old.rename(tmp_path / "new")
    file = tmp_path / "notes.csv"
    file.write_text("id,text\ncats,Cats sleep\n")
    assert db.import_file(file, notes.name, embedding=new).count() == 1
    other = {"provider": "onnx", "model": str(new), "pooling": "cls"}
    with pytest.raises(VecraftError, match="exists with embedding"):
        db.import_file(file, notes.name, embedding=other)
    db.drop(notes.name)


def test_an_address_takes_no_models() -> None:
    with pytest.raises(ValueError, match="--model"):
        vecraft.connect("http://127.0.0.1:1", models=[MODEL])


@pytest.mark.last_tier
def test_a_later_connect_needs_neither_the_name_nor_the_network(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with vecraft.connect(tmp_path, models=[MODEL]) as db:
        db.client.create_collection("notes", embedding=MODEL)
        db.collection("notes").upload(NOTES)
    monkeypatch.setenv("HF_HUB_OFFLINE", "1")
    with vecraft.connect(tmp_path) as db:
        assert db.collection("notes").search("monetary policy")[0].id == "rates"


def test_only_a_new_collection_gets_passages_by_default(db: vecraft.Database) -> None:
    for first, tokens in [(None, 256), (False, None), ({"tokens": 64}, 64)]:
        db.create_collection("defaults", embedding=MODEL, passages=first)
        embedding = db.create_collection("defaults", embedding=MODEL).info().raw["embedding"]
        assert embedding.get("passages", {}).get("tokens") == tokens
        db.drop("defaults")


def test_the_example_follows_the_changes_of_a_folder(
    db: vecraft.Database, folder: Path, tmp_path: Path
) -> None:
    def search(words: str) -> tuple[str, str]:
        command = [sys.executable, str(EXAMPLE), str(tmp_path), words]
        done = subprocess.run(command, capture_output=True, encoding="utf-8")
        assert done.returncode == 0, done.stderr
        return done.stdout, done.stderr

    (tmp_path / ".vecraft").symlink_to(folder)
    filler = "The committee met and took no decision.\n\n" * 60
    (tmp_path / "long.md").write_text(filler + "The boiler is serviced in October.\n" * 60)
    (tmp_path / "old.txt").write_text("Cats sleep all day")

    found, _ = search("heating maintenance")
    assert found.startswith("long.md, line ") and not found.startswith("long.md, line 1:")
    assert "boiler" in found and "Cats sleep all day" in found

    (tmp_path / "long.md").write_text("The roof was repaired.")
    (tmp_path / "old.txt").unlink()
    found, notes = search("boiler committee cats")
    assert "0 added, 1 changed, 1 removed" in notes
    assert found.strip() == "long.md, line 1: The roof was repaired."
    db.drop("docs")


def test_safetensors_give_the_vectors_of_the_published_network(db: vecraft.Database) -> None:
    notes = [*NOTES, {"id": "long", "text": "Über 北京, and the boiler's service. " * 15}]

    def vectors(embedding):
        made = db.create_collection("compared", embedding=embedding, passages=False)
        made.upload(notes)
        found = np.array([record.vector for record in made.scroll(include="vector")])
        stored = db.create_collection("compared", embedding=embedding).info().raw["embedding"]
        db.drop(made.name)
        return found, stored

    published, _ = vectors(MODEL)
    small, chosen = vectors("english")
    assert (chosen["model"], chosen["precision"]) == (
        "sentence-transformers/all-MiniLM-L6-v2",
        "int8",
    )
    exact, _ = vectors({"provider": "onnx", "model": chosen["model"], "precision": "float32"})
    assert np.allclose(exact, published, atol=1e-4)
    assert (small * published).sum(axis=1).min() > 0.97
    assert not np.allclose(small, exact, atol=1e-4)


def test_another_architecture_is_refused_by_name(db: vecraft.Database, tmp_path: Path) -> None:
    cached = _commands.run(["model", "download", "english"], "model_unavailable").strip()
    for name in ("tokenizer.json", "model.safetensors"):
        (tmp_path / name).symlink_to(Path(cached, name))
    (tmp_path / "config.json").write_text('{"model_type": "deberta"}')
    with pytest.raises(VecraftError, match=r"Only BERT.*deberta"):
        db.create_collection("other", embedding=tmp_path)
