"""Runs the code blocks of the first pages, in their order and in one folder, as a new user does.

Blocks marked bash, python and java run; what follows "<!-- prints: TEXT -->" must print the text. The pages name the
default ports; the server and the embedding service of the run have others.

docs_run.py HOME ENDPOINT PAGE...    HOME is the checkout; EMBEDDING_URL is a service that the server allows
"""

from __future__ import annotations

import contextlib
import io
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import traceback
from typing import Any

BLOCK = re.compile(r"(?:<!-- prints: (.*?) -->\n+)?```(bash|python|java)\n(.*?)```", re.DOTALL)
# An error of the server must end a block, and responses end without a line feed.
CURL = 'curl() { command curl -sS --fail-with-body "$@" && echo; }\n'


def output_of(command: list[str]) -> str:
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode:
        raise RuntimeError(f"exit code {done.returncode}\n{done.stdout}")
    return done.stdout


def run(language: str, code: str, names: dict[str, Any], home: pathlib.Path) -> str:
    if language == "bash":
        return output_of(["bash", "-euo", "pipefail", "-c", CURL + code])
    if language == "java":
        pathlib.Path("Example.java").write_text(code)
        java = output_of([str(home / "vecraft"), "java-home"]).strip() + "/bin/java"
        libraries = home / "gateway/program/target/dist/lib"
        return output_of([java, "-cp", f"{libraries}/*", "Example.java"])
    out = io.StringIO()
    with contextlib.redirect_stdout(out):
        exec(compile(code, "block", "exec"), names)
    return out.getvalue()


def main() -> None:
    home, endpoint = pathlib.Path(sys.argv[1]), sys.argv[2]
    service = os.environ["EMBEDDING_URL"]
    sys.path.insert(0, str(home / "examples/model"))
    os.environ["VECRAFT_ENDPOINT"] = endpoint
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        pathlib.Path("vecraft").symlink_to(home / "vecraft")
        pathlib.Path("examples").symlink_to(home / "examples")
        for page in sys.argv[3:]:
            names: dict[str, Any] = {}
            text = pathlib.Path(page).read_text()
            found = list(BLOCK.finditer(text))
            for block in found:
                expected, language, code = block.groups()
                line = text[: block.start(3)].count("\n") + 1
                code = re.sub(r"http://localhost:(11434|8000)/v1", service, code)
                code = re.sub(r"(http://)?localhost:8750", endpoint, code)
                try:
                    printed = run(language, code, names, home)
                except Exception:
                    traceback.print_exc()
                    sys.exit(f"{page}:{line}: the block fails")
                if expected and expected not in printed:
                    sys.exit(f"{page}:{line}: does not print {expected!r}, but:\n{printed}")
            print(f"{pathlib.Path(page).name}: {len(found)} blocks ok")
            for value in names.values():
                if type(value).__name__ == "Database":
                    value.close()


if __name__ == "__main__":
    main()
