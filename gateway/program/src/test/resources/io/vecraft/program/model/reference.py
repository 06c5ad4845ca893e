"""Writes reference.json: the vectors that sentence-transformers gives some texts.

pip install sentence-transformers; python reference.py
"""

import json
from importlib.metadata import version
from pathlib import Path

from sentence_transformers import SentenceTransformer

MODEL = "sentence-transformers/all-MiniLM-L6-v2"
TOPICS = [
    "cats and dogs",
    "interest rates",
    "volcanic islands",
    "baroque music",
    "river ferries",
]
TEXTS = [
    "The journal decides the order of all writes.",
    "",
    "  Crème brûlée à São Paulo, Ångström, Straße, İstanbul\n",
    "Cafe\u0301 with a combining accent",
    "向量数据库支持混合搜索。東京の天気は晴れです。한국어 문장",
    "Поиск по смыслу, αναζήτηση, بحث",
    "emoji \U0001f600 and \U00020bb7, a NUL \0 and a literal [SEP] in snake_case",
    "x" * 300,
    # Each topic has about 75 tokens, so limits of 128, 256 and 512 give different vectors.
    " ".join(f"This part is about {topic}." for topic in TOPICS * 2 for _ in range(9)),
]

vectors = SentenceTransformer(MODEL, device="cpu").encode(TEXTS)
rows = [
    json.dumps({"text": text, "vector": [round(float(x), 5) for x in vector]})
    for text, vector in zip(TEXTS, vectors, strict=True)
]
made = json.dumps(
    f"sentence-transformers {version('sentence-transformers')} with {MODEL}"
)
Path(__file__).with_suffix(".json").write_text(
    f'{{"made_by": {made}, "cases": [\n' + ",\n".join(rows) + "\n]}\n"
)
