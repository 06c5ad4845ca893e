"""The generated requests of the suite api, against a server on ARM64."""

from __future__ import annotations

import subprocess

from program import HOME, Program

PAGE_KIB = 4


def test_every_answer_keeps_the_contract(arm: Program) -> None:
    """The phases with all boundary values and with sequences of calls take QEMU too long."""
    server = arm.serve("--data", "data", "--archive", "archive")
    environment = arm.environment({"VECRAFT_ENDPOINT": server.endpoint})
    command = [HOME / "e2e/api/run", "--phases", "examples,fuzzing", "--examples", "3"]
    subprocess.run(command, env=environment, check=True)
    assert '"unexpected failure"' not in server.log()
