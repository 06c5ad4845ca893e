"""Syncs 2,000 and 20,000 Markdown files by words. Each has 2 kB of this project's manual."""

import random
import resource
import tempfile
import time
from pathlib import Path

import vecraft

manual = "".join(page.read_text() for page in sorted(Path(__file__).parents[3].glob("docs/*/*.md")))
for count in (2_000, 20_000):
    with tempfile.TemporaryDirectory() as work, vecraft.connect(Path(work, "data")) as db:
        for number, start in enumerate(random.Random(1).sample(range(len(manual) - 2_000), count)):
            file = Path(work, "notes", str(number // 100), f"{number}.md")
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(manual[start : start + 2_000])
        docs = db.create_collection("notes")
        for _ in range(2):
            began = time.monotonic()
            result = docs.sync(Path(work, "notes"))
            assert docs.search("journal")
            peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> 10
            print(f"{result}: {time.monotonic() - began:.1f} s, Python at most {peak} MiB")
