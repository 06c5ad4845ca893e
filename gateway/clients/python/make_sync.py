"""Makes _sync.py and _access.py of src/vecraft_client out of their asynchronous files.

--check only says if both are up to date.
"""

import pathlib
import re
import sys

SOURCE = pathlib.Path(__file__).parent / "src/vecraft_client/_async.py"
TARGET = SOURCE.with_name("_sync.py")
ACCESS = SOURCE.with_name("_async_access.py")

REPLACEMENTS = [
    (
        r'^""".*?"""',
        '"""The synchronous client. Made of _async.py by make_sync.py: change that file."""',
    ),
    (r"\bimport asyncio\b", "import time"),
    (r"\bawait asyncio\.sleep\b", "time.sleep"),
    (r"\bawait asyncio\.to_thread\((\S+), ", r"\1("),
    (
        r"import AsyncIterator, Iterable, Mapping, Sequence",
        "import Iterable, Iterator, Mapping, Sequence",
    ),
    (r"\bAsyncBaseTransport\b", "BaseTransport"),
    (r"\bAsync([A-Z])", r"\1"),
    (r"\._async_", "._"),
    (r"\b__a(enter|exit)__\b", r"__\1__"),
    (r"\baclose\b", "close"),
    (r"\basync (def|with|for)\b", r"\1"),
    (r"\bawait ", ""),
    (r"many tasks", "many threads"),
]


def synchronous(source: str) -> str:
    for pattern, replacement in REPLACEMENTS:
        source = re.sub(pattern, replacement, source, flags=re.MULTILINE)
    lines = source.splitlines()
    # The standard library's imports stay in their order.
    if "import time" in lines:
        lines.remove("import time")
        lines.insert(lines.index("from __future__ import annotations") + 2, "import time")
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    made = {TARGET: synchronous(SOURCE.read_text())}
    calls = synchronous(ACCESS.read_text()).replace("of _async.py", f"of {ACCESS.name}", 1)
    made[ACCESS.with_name("_access.py")] = calls.replace('"""\n', '"""\n\n# fmt: off\n', 1)
    for file, text in made.items():
        if file.read_text() != text:
            if "--check" in sys.argv:
                sys.exit(f"{file} is not up to date: run {__file__}")
            file.write_text(text)
