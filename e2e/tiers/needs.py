"""What some suites need besides a JDK and Python."""

from __future__ import annotations

import enum
import os
import platform
import shutil
import subprocess
from pathlib import Path

TOOL = Path(__file__).resolve().parents[2] / "gateway/package/tool"


class Need(enum.Enum):
    """The value says what is wrong without it, and what to do."""

    ETCD = "there is no etcd (install etcd-server, or name the program in VECRAFT_ETCD)"
    MINIO = "there is no MinIO (install it, or name the program in VECRAFT_MINIO)"
    AZURITE = "there is no Azurite (install npm, or name azurite-blob in VECRAFT_AZURITE)"
    FAKE_GCS_SERVER = "there is no fake-gcs-server (install Go, or set VECRAFT_FAKE_GCS_SERVER)"
    ENGINE = "no container engine answers (start Docker, or set DOCKER_HOST)"
    CURL = "curl is not installed"
    CHROMIUM = "there is no Chromium (install it, or name it or Chrome in VECRAFT_CHROMIUM)"
    ARGOCD = "there is no argocd (install it, or name the program in VECRAFT_ARGOCD)"
    HELM = "there is no Helm 4 (install it, or name the program in VECRAFT_HELM)"
    REDIS_SERVER = "there is no Redis (install it, or name the program in VECRAFT_REDIS_SERVER)"
    TESSERACT = "Tesseract is not installed"
    GO = "Go is not installed"
    NGINX = "nginx is not installed"
    HAPROXY = "HAProxy is not installed"
    NPM = "npm is not installed"
    QEMU = "this is not Linux on x86-64 with qemu-aarch64 (install qemu-user)"
    PGBOUNCER = "there is no PgBouncer (install it, or name the program in VECRAFT_PGBOUNCER)"
    POSTGRES = "there is no PostgreSQL (install it, or name its folder bin in VECRAFT_POSTGRES)"

    def is_met(self) -> bool:
        """Installs a missing program if it can, and names it to the processes of this run."""
        if self is Need.POSTGRES:
            return bool(postgres_folders())
        if self is Need.QEMU:
            return platform.machine() == "x86_64" and shutil.which("qemu-aarch64") is not None
        if self is Need.ENGINE:
            return _engine_answers()
        variable, usual = f"VECRAFT_{self.name}", self.name.lower().replace("_", "-")
        if self in INSTALLABLE and not os.environ.get(variable):
            tool = subprocess.run([TOOL, usual], stdout=subprocess.PIPE, text=True)
            if tool.returncode == 0:
                os.environ[variable] = tool.stdout.strip()
        return shutil.which(os.environ.get(variable) or usual) is not None


STORES = (Need.MINIO, Need.AZURITE, Need.FAKE_GCS_SERVER)
INSTALLABLE = (Need.ETCD, *STORES, Need.HELM, Need.ARGOCD, Need.REDIS_SERVER)


def postgres_folders() -> list[Path]:
    """The folders with the programs of each PostgreSQL; VECRAFT_POSTGRES is a list like PATH."""
    named = os.environ.get("VECRAFT_POSTGRES")
    folders = [Path(folder) for folder in (named or os.environ["PATH"]).split(os.pathsep)]
    folders += [] if named else sorted(Path("/usr/lib/postgresql").glob("*/bin"))
    found = [(folder / "initdb").resolve() for folder in folders]
    return list(dict.fromkeys(program.parent for program in found if program.is_file()))


def _engine_answers() -> bool:
    if shutil.which("docker"):
        return subprocess.run(["docker", "version"], capture_output=True).returncode == 0
    host = os.environ.get("DOCKER_HOST", "unix:///var/run/docker.sock")
    return Path(host.removeprefix("unix://")).is_socket()
