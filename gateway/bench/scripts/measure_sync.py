"""Syncs Markdown files by words, twice. Each has 2 kB of this project's manual."""

import argparse
import random
import resource
import tempfile
import time
from pathlib import Path

import vecraft

import reporting

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--files", type=int, nargs="+", default=[2_000, 20_000], help="of each folder")
options = parser.parse_args()
reporting.begin(vars(options))
manual = "".join(page.read_text() for page in sorted(Path(__file__).parents[3].glob("docs/*/*.md")))
# The peak of memory never falls, so the smaller folders come first.
for count in sorted(options.files):
    with tempfile.TemporaryDirectory() as work, vecraft.connect(Path(work, "data")) as db:
        for number, start in enumerate(random.Random(1).sample(range(len(manual) - 2_000), count)):
            file = Path(work, "notes", str(number // 100), f"{number}.md")
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(manual[start : start + 2_000])
        docs = db.create_collection("notes")
        for run in ("first", "without changes"):
            began = time.monotonic()
            result = docs.sync(Path(work, "notes"))
            assert docs.search("journal")
            peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> 10
            row = {"files": count, "run": run, "seconds": time.monotonic() - began}
            outcomes = {name: len(paths) for name, paths in vars(result).items()}
            reporting.add("sync", {**row, "Python peak MiB": peak, **outcomes})
reporting.finish()
