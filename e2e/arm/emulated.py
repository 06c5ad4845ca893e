"""The files of an image for ARM64, and the commands that run them."""

from __future__ import annotations

import json
import os
import re
import subprocess
import tarfile
from pathlib import Path

# This is the core of Graviton 2. The default also signs pointers, which makes QEMU several times
# slower.
PROCESSOR = "neoverse-n1"
CPUINFO = """processor\t: {}
CPU implementer\t: 0x41
CPU architecture: 8
CPU variant\t: 0x3
CPU part\t: 0xd0c
CPU revision\t: 1

"""


def can_report_larger_pages() -> bool:
    """QEMU 9 ignores the option for the size of pages, and QEMU 10.2 refuses it."""
    version = subprocess.check_output(["qemu-aarch64", "--version"], text=True)
    return int(re.findall(r"version (\d+)", version)[0]) < 9


class Image:
    def __init__(self, archive: Path, root: Path) -> None:
        self.root = root
        with tarfile.open(archive) as tar:
            (manifest,) = json.load(tar.extractfile("manifest.json"))
            self.config = json.load(tar.extractfile(manifest["Config"]))
            for layer in manifest["Layers"]:
                with tarfile.open(fileobj=tar.extractfile(layer), mode="r|gz") as files:
                    files.extractall(root, filter="tar")
        # QEMU 7 shows the file of this machine, and ONNX Runtime crashes if that names no ARM core.
        (root / "proc").mkdir()
        (root / "proc/cpuinfo").write_text("".join(map(CPUINFO.format, range(os.cpu_count() or 1))))

    def qemu(self, page_kib: int = 4) -> list[str]:
        """The start of a command that runs a program with the image's libraries and variables."""
        # The image's folder for models would be this machine's /tmp.
        variables = [each for each in self.config["config"]["Env"] if "HF_HOME" not in each]
        options = ["-cpu", PROCESSOR, "-L", str(self.root)]
        options += ["-p", str(page_kib << 10)] * can_report_larger_pages()
        return ["env", *variables, "qemu-aarch64", *options]

    def launcher(self, page_kib: int) -> list[str]:
        """The entry point. The optimizing compiler would take most of the emulated time."""
        java, *arguments = (
            word.replace("/opt/", f"{self.root}/opt/")
            for word in self.config["config"]["Entrypoint"]
        )
        return [*self.qemu(page_kib), java, "-Xmx1g", "-XX:TieredStopAtLevel=1", *arguments]

    def run(self, program: Path | str, *arguments: object) -> subprocess.CompletedProcess[str]:
        command = [*self.qemu(), self.root / program, *map(str, arguments)]
        return subprocess.run(command, capture_output=True, text=True)
