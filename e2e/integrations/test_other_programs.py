"""Packages that run in a process of their own: those of JavaScript and Java, and the MCP server."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest

from integration_page import Page, output_of
from program import HOME, LAUNCHER

HERE = Path(__file__).parent
INSTALLED = HOME / ".vecraft/integrations"

LANGCHAIN4J_MODEL = """
dev.langchain4j.model.embedding.EmbeddingModel model = new dev.langchain4j.model.embedding.EmbeddingModel() {
  public dev.langchain4j.model.output.Response<List<dev.langchain4j.data.embedding.Embedding>> embedAll(List<TextSegment> all) {
    return dev.langchain4j.model.output.Response.from(
        all.stream().map(one -> dev.langchain4j.data.embedding.Embedding.from(new float[] {1, one.text().length()})).toList());
  }
};
"""  # noqa: E501

SPRING_MODEL = """
org.springframework.ai.embedding.EmbeddingModel model = new org.springframework.ai.embedding.EmbeddingModel() {
  public float[] embed(Document one) {
    return embed(one.getText());
  }

  public org.springframework.ai.embedding.EmbeddingResponse call(org.springframework.ai.embedding.EmbeddingRequest request) {
    return new org.springframework.ai.embedding.EmbeddingResponse(request.getInstructions().stream()
        .map(text -> new org.springframework.ai.embedding.Embedding(new float[] {1, text.length()}, 0)).toList());
  }
};
"""  # noqa: E501


@pytest.fixture
def node_project(tmp_path: Path) -> Path:
    """A folder in which the scripts find their packages."""
    (tmp_path / "node_modules").symlink_to(INSTALLED / "node/node_modules")
    for script in HERE.glob("*.mjs"):
        shutil.copy(script, tmp_path)
    return tmp_path


def test_the_javascript_example(page: Page, node_project: Path) -> None:
    example = node_project / "example.mjs"
    example.write_text('import { model } from "./words.mjs";\n' + page.code("JavaScript"))
    page.run_program("JavaScript", "node", example)


def test_the_javascript_client_and_langchain(url: str, node_project: Path) -> None:
    assert output_of("node", node_project / "clients.mjs", url) == "client\nlangchain\n"


def test_the_mcp_server_of_qdrant(url: str) -> None:
    printed = output_of(INSTALLED / "mcp/bin/python", HERE / "mcp_of_qdrant.py", url)
    assert printed == "stored and found\n"


@pytest.mark.parametrize(
    ("title", "module", "model"),
    [
        ("LangChain4j", "gateway/clients/langchain4j", LANGCHAIN4J_MODEL),
        ("Spring AI", "e2e/frameworks", SPRING_MODEL),
    ],
    ids=["langchain4j", "spring"],
)
def test_the_java_examples(page: Page, tmp_path: Path, title: str, module: str, model: str) -> None:
    imports, statements = re.split(r"\n\n", page.code(title), maxsplit=1)
    example = tmp_path / "Example.java"
    example.write_text(f"{imports}\n{model}\nvoid main() throws Exception {{\n{statements}}}\n")
    target = HOME / module / "target"
    libraries = f"{target / 'classes'}:{(target / 'test.classpath').read_text().strip()}"
    java = Path(output_of(LAUNCHER, "java-home").strip(), "bin/java")
    page.run_program(title, java, "-XX:TieredStopAtLevel=1", "-cp", libraries, example)
