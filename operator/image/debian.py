"""Lays out the Java runtime and the system files of an image for another platform, from Debian.

debian.py JAVA_HOME ARCHITECTURE ROOT    for amd64 or arm64; nothing of the packages is run
"""

from __future__ import annotations

import hashlib
import io
import lzma
import posixpath
import re
import subprocess
import sys
import tarfile
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
DOWNLOADS = HERE.parents[1] / ".vecraft/debian"
ARCHIVE = "https://deb.debian.org/debian"
RELEASE = "trixie"
PACKAGES = (
    "base-files",
    "ca-certificates",
    "gcc-14-base",
    "libc-bin",
    "libc6",
    "libgcc-s1",
    "libstdc++6",
    "openjdk-25-jre-headless",
    "zlib1g",
)
LICENCES = "opt/vecraft/licenses"
TRUST_STORE = "opt/java/lib/security/cacerts"
AUTHORITIES = "usr/share/ca-certificates/mozilla/"
# The files that the image gets, and their places. The JVM uses only one of its archives of classes.
PLACES = {
    r"usr/lib/jvm/[^/]+/(bin/(java|keytool)|release|(conf|legal|lib)/(?!.*classes_).*)": (
        r"opt/java/\1"
    ),
    r"usr/(lib(64|/\w+-linux-gnu)?/[^/]+\.so\.\d+)": r"\1",
    r"usr/lib/locale/C\.utf8/.*": r"\g<0>",
    r"usr/share/doc/([^/]+)/copyright": rf"{LICENCES}/\1",
    r"usr/share/(common-licenses/.*)": rf"{LICENCES}/\1",
}


class Member(NamedTuple):
    package: str
    """With its version."""
    content: bytes
    link: str
    """The path that it links to; empty for a regular file."""


def get(path: str) -> bytes:
    try:
        with urllib.request.urlopen(f"{ARCHIVE}/{path}", timeout=120) as response:
            return bytes(response.read())
    except OSError as failure:
        sys.exit(f"image: {ARCHIVE}/{path} could not be downloaded: {failure}")


def download(architecture: str, folder: Path) -> None:
    """The versions are those of the index, because Debian removes the files of earlier ones."""
    print(f"image: downloading Java and the C library of Debian into {folder}", flush=True)
    index = lzma.decompress(get(f"dists/{RELEASE}/main/binary-{architecture}/Packages.xz")).decode()
    folder.mkdir(parents=True, exist_ok=True)
    for earlier in folder.glob("*.deb"):
        earlier.unlink()
    for name in PACKAGES:
        entries = re.findall(rf"\nPackage: {re.escape(name)}\n(.+?)\n\n", "\n" + index, re.DOTALL)
        if not entries:
            sys.exit(f"image: Debian {RELEASE} has no package {name} for {architecture}")
        fields = dict(re.findall(r"^(\w+): (.*)", entries[-1], re.MULTILINE))
        content = get(fields["Filename"])
        if hashlib.sha256(content).hexdigest() != fields["SHA256"]:
            sys.exit(f"image: {fields['Filename']} does not have the digest in Debian's index")
        (folder / "part").write_bytes(content)
        (folder / "part").rename(folder / f"{name}_{fields['Version']}.deb")


def packages(architecture: str) -> list[Path]:
    folder = DOWNLOADS / architecture
    if {file.name.split("_")[0] for file in folder.glob("*.deb")} != set(PACKAGES):
        download(architecture, folder)
    return sorted(folder.glob("*.deb"))


def members(package: Path) -> Iterator[tuple[str, Member]]:
    """A package is an archive of ar, in which each file follows a header of 60 bytes."""
    content, at = package.read_bytes(), len(b"!<arch>\n")
    while not content.startswith(b"data.tar", at):
        size = int(content[at + 48 : at + 58])
        at += 60 + size + size % 2
    name = package.stem.replace("_", " ")
    data = content[at + 60 : at + 60 + int(content[at + 48 : at + 58])]
    with tarfile.open(fileobj=io.BytesIO(data)) as tar:
        for entry in tar:
            path = posixpath.normpath(entry.name)
            if entry.issym():
                link = posixpath.join(posixpath.dirname(path), entry.linkname)
                yield path, Member(name, b"", posixpath.normpath(link).lstrip("/"))
            elif file := tar.extractfile(entry):
                yield path, Member(name, file.read(), "")


def lay_out(java: Path, architecture: str, root: Path) -> None:
    """Links become copies, because Jib keeps none."""
    files = {path: each for package in packages(architecture) for path, each in members(package)}
    sources = {}
    for path, member in files.items():
        for pattern, replacement in PLACES.items():
            if (found := re.fullmatch(pattern, path)) and found.expand(replacement) != TRUST_STORE:
                place, target = found.expand(replacement), member
                while target.link:
                    target = files[target.link]
                (root / place).parent.mkdir(parents=True, exist_ok=True)
                (root / place).write_bytes(target.content)
                sources["opt/java" if place.startswith("opt/java/") else place] = member.package
    # Debian makes the trust store when it installs Java, so no package has one.
    authorities = {path: each for path, each in files.items() if path.startswith(AUTHORITIES)}
    subprocess.run(
        [java / "bin/java", HERE / "TrustStore.java", root / TRUST_STORE],
        input=b"".join(each.content for each in authorities.values()),
        check=True,
    )
    sources[TRUST_STORE] = authorities.popitem()[1].package
    (root / LICENCES / "PACKAGES.txt").write_text(
        "".join(
            f"/{place}: {package}\n"
            for place, package in sorted(sources.items())
            if not place.startswith(LICENCES)
        )
    )


if __name__ == "__main__":
    lay_out(Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3]))
