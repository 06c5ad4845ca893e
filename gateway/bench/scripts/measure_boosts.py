"""What boosting 1,000 candidates adds to a search by words, in the server.

An evaluation times the variants in turns, without the result cache.
"""

from __future__ import annotations

import argparse
import random
import tempfile
from datetime import UTC, datetime, timedelta
from itertools import product
from typing import Any

import vecraft

import reporting

#: A record has 60 of them, so each is in about a quarter of the records.
#: They have no digits, with which each would count as an identifier of three terms.
WORDS = ["".join(letters) for letters in product("bdfgklmprt", "aeiou", ["nd", "lk", "rp", "st"])]
BOOSTS = {
    "time": {"field": "added", "half": "30d"},
    "number": {"field": "likes", "half": 100},
    "place": {"field": "at", "near": {"lat": 50, "lon": 10}, "half": "50km"},
    "filter": {"filters": "tag = 'sale'"},
}


def record(id: int) -> dict[str, Any]:
    dice = random.Random(id)
    return {
        "id": id,
        "text": " ".join(dice.choices(WORDS, k=60)),
        "added": datetime.now(UTC) - timedelta(days=dice.uniform(0, 365)),
        "likes": dice.randrange(1_000),
        "at": {"lat": dice.uniform(48, 52), "lon": dice.uniform(8, 12)},
        "tag": dice.choice(["sale", "new", "used"]),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--records", type=int, default=50_000)
    parser.add_argument("--queries", type=int, default=500, help="timed, after as many to warm up")
    options = parser.parse_args()
    reporting.begin(vars(options))
    dice = random.Random(1)
    texts = [" ".join(dice.sample(WORDS, 2)) for _ in range(options.queries)]
    queries = [{"text": text, "relevant": [0]} for text in texts]
    variants: list[dict[str, Any]] = [
        {"name": "none"},
        {"name": "none, 1,000 candidates", "candidates": 1_000},
        *({"name": name, "boost": boost} for name, boost in BOOSTS.items()),
        {"name": "all four", "boost": list(BOOSTS.values())},
    ]
    with (
        tempfile.TemporaryDirectory() as folder,
        vecraft.connect(folder, timeout_seconds=300, linger_seconds=0) as db,
    ):
        shop = db.create_collection("shop")
        shop.upload(map(record, range(options.records)))
        if len(shop.search(texts[0], k=1_000)) < 1_000:
            parser.error("--records is too low for 1,000 candidates")
        shop.evaluate(queries, variants=variants)
        timed = shop.evaluate(queries, variants=variants).variants
    for one in timed:
        added = {f"more than {base.name}": one.median_ms - base.median_ms for base in timed[:2]}
        reporting.add("boosts", {"boost": one.name, "median ms": one.median_ms, **added})
    reporting.finish()


if __name__ == "__main__":
    main()
