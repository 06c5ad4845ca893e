"""Puts the native libraries of local models where the program of the wheel vecraft looks."""

from __future__ import annotations

import os
import platform
import runpy
import sys
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

MANYLINUX = "manylinux_2_28"
"""What the makers of ONNX Runtime build for; the tokenizer needs less."""


class BuildHook(BuildHookInterface[Any]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        package = Path(self.root).parent
        main = runpy.run_path(str(package / "python/hatch_build.py"))
        program = os.environ.get("VECRAFT_PROGRAM") or main["build"](package.parents[1], "runtime")
        libraries = sorted(Path(program, main["MODELS"]).glob("*"))
        if not libraries:
            sys.exit("vecraft: local models run on Linux (x86-64, ARM64) and on macOS (ARM64)")
        for file in [*libraries, package / "THIRD-PARTY.txt"]:
            build_data["force_include"][str(file)] = f"vecraft/program/{main['MODELS']}/{file.name}"
        system = MANYLINUX
        if sys.platform == "darwin":
            system = f"macosx_{max(main['macos_needed'](f.read_bytes()) for f in libraries)}_0"
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-{system}_{platform.machine()}"
