"""Maven's usual commands, with the project's build files and a few tests in one module."""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from program import HOME, TIMEOUT_S

TESTS = {
    "FirstTest": "class FirstTest { @Test void runs() {} }",
    "LaterTest": '@Tag("ci_tier") class LaterTest { @Test void runs() {} }',
    "MisspeltTagCheck": '@Tag("long") class MisspeltTagCheck { @Test void runs() {} }',
}


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    home = tmp_path_factory.mktemp("project")
    for folder in (".mvn", "e2e/hooks"):
        shutil.copytree(HOME / folder, home / folder, ignore=shutil.ignore_patterns("target"))
    shutil.copy(HOME / "mvnw", home)
    modules = "<modules><module>e2e/hooks</module><module>a/store</module></modules>"
    root = re.sub("(?s)<modules>.*?</modules>", modules, (HOME / "pom.xml").read_text(), count=1)
    (home / "pom.xml").write_text(root)
    tests = home / "a/store/src/test/java"
    tests.mkdir(parents=True)
    parent = (HOME / "e2e/hooks/pom.xml").read_text().partition("</parent>")[0]
    module = f"{parent}</parent><artifactId>store</artifactId></project>"
    (home / "a/store/pom.xml").write_text(module)
    for name, source in TESTS.items():
        (tests / f"{name}.java").write_text(f"import org.junit.jupiter.api.*; {source}")
    return home


def maven(project: Path, *options: str, passes: bool = True) -> str:
    command = ["./mvnw", "-B", "-P!error-prone", "-Denforcer.skip", "test", *options]
    done = subprocess.run(command, cwd=project, capture_output=True, text=True, timeout=TIMEOUT_S)
    assert (done.returncode == 0) == passes, done.stdout + done.stderr
    return done.stdout + done.stderr


def test_maven_runs_the_first_tier(project: Path) -> None:
    assert re.findall(r"Running (\w+)", maven(project)) == ["FirstTest"]


def test_a_named_class_of_any_tier_runs(project: Path) -> None:
    output = maven(project, "-pl", "a/store", "-Dtest=LaterTest#runs")
    assert re.findall(r"Running (\w+)", output) == ["LaterTest"]


def test_a_misspelt_class_fails(project: Path) -> None:
    assert "there is no test class LatreTest" in maven(project, "-Dtest=LatreTest", passes=False)


@pytest.mark.parametrize(
    ("pattern", "found"),
    [
        ("FirstTest,Later*", True),
        ("io.vecraft.FirstTest#ru*+runs", True),
        ("**/FirstTest.java, !GoneTest", True),
        ("FirstTest,GoneTest", False),
        ("FirstTest#runs+rusn", False),
    ],
)
def test_every_name_of_a_pattern_must_exist(project: Path, pattern: str, found: bool) -> None:
    assert (subprocess.run([project / "e2e/hooks/find-tests", pattern]).returncode == 0) == found


def test_an_unknown_tag_is_refused(project: Path) -> None:
    output = maven(project, "-Dtest=MisspeltTagCheck", passes=False)
    assert 'MisspeltTagCheck has the unknown tag "long"' in output
