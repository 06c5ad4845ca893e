"""The documented notebook runs in Jupyter's kernel, and again in a new one."""

from __future__ import annotations

import tempfile
from pathlib import Path
from typing import Any

import nbformat
from nbclient import NotebookClient
from traitlets.config import Config

NOTEBOOK = Path(__file__).parents[4] / "examples/notebook.ipynb"


def texts(notebook: Any) -> list[str]:
    """What the cells show, as plain text."""
    outputs = (output for cell in notebook.cells for output in cell.get("outputs", []))
    return [output["data"]["text/plain"] for output in outputs if "data" in output]


def test_the_documented_notebook_runs_and_runs_again(tmp_path: Path) -> None:
    for _ in range(2):
        notebook = nbformat.read(NOTEBOOK, as_version=4)
        # Over TCP, another suite may take the chosen ports before the kernel binds them.
        # The path of a socket must be shorter than tmp_path may be.
        with tempfile.TemporaryDirectory() as sockets:
            config = Config(KernelManager={"transport": "ipc", "ip": f"{sockets}/kernel"})
            resources = {"metadata": {"path": tmp_path}}
            NotebookClient(notebook, config=config, resources=resources).execute()
        shown = texts(notebook)
        assert "written=3" in shown[0]
        assert "solaris" in shown[1]
        assert "dune" not in shown[1]
        assert "42 " in shown[4]
        assert shown[-1] == "(1, 2)"
