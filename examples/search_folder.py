"""Searches a folder of your own documents. Needs the package vecraft[models,files].

python search_folder.py ~/notes "when is the boiler serviced"
"""

import sys
from pathlib import Path

import vecraft

if len(sys.argv) != 3 or not Path(sys.argv[1]).is_dir():
    sys.exit(__doc__)
folder, words = sys.argv[1:]

db = vecraft.connect(Path(folder, ".vecraft"))
docs = db.create_collection("docs", embedding="english")
print(docs.sync(folder, source="files"), file=sys.stderr)
for hit in docs.search(words, k=5):
    print(f"{hit.metadata['path']}, {hit.passages[0]}\n")
