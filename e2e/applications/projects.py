"""Commands of the tools of other languages, and the examples of the manual that they build."""

import os
import re
import subprocess
from pathlib import Path

from pages import text_of
from program import HOME, TIMEOUT_S

HERE = Path(__file__).parent
JAVA = Path(os.environ["JAVA_HOME"], "bin")


def output_of(*command, cwd=None):
    """The standard output of a command that must succeed."""
    done = subprocess.run(
        [*map(str, command)], cwd=cwd, capture_output=True, encoding="utf-8", timeout=5 * TIMEOUT_S
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def maven(goal, *options):
    """Runs a goal of Maven's plugin for dependencies in the Spring project."""
    plugin = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1"
    output_of(HOME / "mvnw", "-q", "-f", HERE / "spring", f"{plugin}:{goal}", *options, cwd=HOME)


def blocks(page, language, server):
    """The code blocks of a page. Nothing in them is replaced but the server's address."""
    text = text_of(page).replace("127.0.0.1:8750", server.endpoint.removeprefix("http://"))
    found = re.findall(rf"```{language}\n(.*?)```", text, re.DOTALL)
    assert found
    return found
