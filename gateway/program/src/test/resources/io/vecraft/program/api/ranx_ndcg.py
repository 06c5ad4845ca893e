"""Prints ranx_ndcg.json: random rankings, and their nDCG@5 by ranx (pip install ranx)."""

import json
import random

from ranx import Qrels, Run, evaluate

dice = random.Random(1)
ids = list("abcdefghijkl")
cases = []
for _ in range(20):
    relevant = {id: dice.randint(0, 3) for id in dice.sample(ids, dice.randint(0, 9))} | {"a": 2}
    ranking = dice.sample(ids, dice.randint(1, 9))
    run = Run({"q": {id: 100.0 - rank for rank, id in enumerate(ranking)}})
    ndcg = float(evaluate(Qrels({"q": relevant}), run, "ndcg@5"))
    cases.append(json.dumps({"relevant": relevant, "ranking": ranking, "ndcg": ndcg}))
print("[" + ",\n ".join(cases) + "]")
