"""Times the README's job for one database: sync a folder, ask questions, and ask again later."""

from __future__ import annotations

import csv
import importlib
import json
import os
import random
import subprocess
import sys
import time
from pathlib import Path
from statistics import mean, median, quantiles

from harness import Figures, main, progress

PEER_MODEL = "Xenova/all-MiniLM-L6-v2"
PEER_FILES = (
    "config.json",
    "special_tokens_map.json",
    "tokenizer.json",
    "tokenizer_config.json",
    "onnx/model.onnx",
    "onnx/model_quantized.onnx",
)


def texts(file: Path) -> dict[str, str]:
    with file.open(encoding="utf-8-sig") as lines:
        return {one["_id"]: one["text"] for one in map(json.loads, filter(str.strip, lines))}


def prepare(labelled: str, directory: str, documents: str, questions: str) -> Figures:
    """Downloads the models. Peers get the passages of Vecraft, without the time to cut them."""
    source, work = Path(labelled), Path(directory)
    corpus = dict(list(texts(source / "corpus.jsonl").items())[: int(documents)])
    (work / "files").mkdir()
    for number, text in enumerate(corpus.values()):
        (work / "files" / f"{number}.txt").write_text(text, encoding="utf-8")
    queries = texts(source / "queries.jsonl")
    _, *spans = csv.reader((source / "spans.tsv").read_text().splitlines(), delimiter="\t")
    answers = {queries[q]: corpus[d][int(a) : int(b)] for q, d, a, b in spans if d in corpus}
    asked = [{"text": text, "answer": answer} for text, answer in answers.items()]
    if len(asked) < 5:
        raise ValueError("these documents answer fewer than 5 questions")
    # No question is asked twice, so no cache answers one.
    random.Random(1).shuffle(asked)
    count = min(int(questions), (len(asked) - 1) // 2)
    parts = {"first": asked[:count], "later": asked[count : 2 * count], "cold": asked[-1:]}
    (work / "questions.json").write_text(json.dumps(parts))
    (work / "model").mkdir()
    for file in PEER_FILES:
        cached = importlib.import_module("huggingface_hub").hf_hub_download(PEER_MODEL, file)
        (work / "model" / Path(file).name).symlink_to(cached)
    progress("Cutting the passages")
    with importlib.import_module("vecraft").connect(work / "cut") as db:
        docs = db.create_collection("docs", embedding="english")
        docs.sync(work / "files")
        passages = [
            record.metadata["text"][one["start"] : one["end"]]
            for record in docs.scroll(include=["metadata", "vector"])
            for one in record.passages
        ]
    (work / "passages.json").write_text(json.dumps(passages))
    return {"files": len(corpus), "passages": len(passages), "questions": count}


def server_mib(folder: str, field: str) -> float:
    """Of the server that waits for the next script; peers have none."""
    file = Path(folder, "linger.json")
    if not file.exists():
        return 0
    status = Path(f"/proc/{json.loads(file.read_text())['pid']}/status").read_text()
    return int(status.partition(f"{field}:")[2].split()[0]) / 1024


def run(work: str, pause: str, name: str, folder: str) -> Figures:
    def script(part: str) -> Figures:
        command = [sys.executable, str(Path(__file__).with_name("folder_script.py")), "ask"]
        began = time.monotonic()
        done = json.loads(subprocess.check_output([*command, name, work, folder, part]))
        answered = done["answered"]
        return {**done, "answered": answered - began, "words": done.get("words", answered) - began}

    def end_server() -> None:
        if name == "vecraft":
            Path(folder, "linger.json").unlink()
            time.sleep(2)

    # With these, no server would wait for the next script, as it does on a laptop.
    for variable in ("CI", "VECRAFT_LINGER_S"):
        os.environ.pop(variable, None)
    first = script("first")
    if name == "vecraft" and not Path(folder, "linger.json").exists():
        raise RuntimeError("the server does not linger; stop those of other folders that do")
    peak = first["MiB"] + server_mib(folder, "VmHWM")
    time.sleep(int(pause) if name == "vecraft" else 0)
    lingering = server_mib(folder, "VmRSS")
    later = script("later")
    end_server()
    cold = script("cold")
    end_server()
    asked = json.loads(Path(work, "questions.json").read_text())
    found = zip(asked["first"] + asked["later"], first["best"] + later["best"], strict=True)
    return {
        "version": importlib.import_module("databases").version(name),
        "by words s": first["words"],
        "all vectors s": first["answered"],
        "P50 ms": median(first["ms"]),
        "P99 ms": quantiles(first["ms"], n=100, method="inclusive")[-1],
        "later P50 ms": median(later["ms"]),
        "later script s": later["answered"],
        "cold script s": cold["answered"],
        "peak MiB": peak,
        "lingering MiB": lingering,
        "wrong first": mean(one["answer"].strip() not in best for one, best in found),
    }


if __name__ == "__main__":
    main(prepare, run)
