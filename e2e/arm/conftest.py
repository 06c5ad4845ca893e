"""The arm64 image, whose own files run under QEMU, and the checkout's program for x86-64."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

import pytest

from emulated import Image
from program import HOME, Program

ARCHIVE = HOME / "operator/image/target/vecraft-image-arm64.tar"

pytest.register_assert_rewrite("records")


@pytest.fixture(scope="session")
def image(tmp_path_factory: pytest.TempPathFactory) -> Image:
    assert ARCHIVE.exists(), f"{ARCHIVE} is missing: e2e/run arm-image makes it"
    return Image(ARCHIVE, tmp_path_factory.mktemp("image"))


@pytest.fixture(scope="module")
def x86(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Program]:
    with contextlib.closing(Program(tmp_path_factory.mktemp("x86"))) as made:
        yield made


@pytest.fixture(scope="module")
def arm(
    image: Image, tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest
) -> Iterator[Program]:
    """Its processes are told the size of pages that the module names in PAGE_KIB."""
    launcher = image.launcher(request.module.PAGE_KIB)
    with contextlib.closing(Program(tmp_path_factory.mktemp("arm"), launcher)) as made:
        yield made
