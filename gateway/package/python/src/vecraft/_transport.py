"""How a client reaches the server of a folder."""

from __future__ import annotations

import time
from pathlib import Path

from vecraft_client._wire import Locator

from ._errors import ServerStartError
from ._folder import Folder, folder_of

#: For so long a server is not looked up again, which takes a twentieth of a search. A request to
#: one that has ended meanwhile is repeated after a longer pause.
_TRUSTED_SECONDS = 0.01


class FolderTransport(Locator):
    """Leads requests to the server of a folder, which is started again if it was killed."""

    def __init__(self, path: Path, start_timeout_seconds: float, folder: Folder | None) -> None:
        """Takes over the use of an attached folder; without one, the first request finds it."""
        self._path = path
        self._start_timeout_seconds = start_timeout_seconds
        self._folder = folder
        self._attached = folder is not None
        self._port = 0
        self._trusted_until = 0.0

    def __reduce__(self) -> tuple[type[FolderTransport], tuple[Path, float, None]]:
        # Nothing is opened while it is unpickled: an error there makes a pool of processes hang.
        return FolderTransport, (self._path, self._start_timeout_seconds, None)

    def port(self) -> int:
        folder = self._opened()
        now = time.monotonic()
        if now >= self._trusted_until or folder.is_gone():
            self._port = int(folder.endpoint(self._start_timeout_seconds).rpartition(":")[2])
            self._trusted_until = now + _TRUSTED_SECONDS
        return self._port

    def _opened(self) -> Folder:
        if self._folder is None:
            if not (self._path / "endpoint.lock").exists():
                raise ServerStartError(
                    f"{self._path} holds no database here: call vecraft.connect in this process",
                    code="folder_changed",
                )
            # It is not attached: a copy is seldom closed, and must not delay the original's close.
            self._folder = folder_of(self._path)
        return self._folder

    def close(self) -> None:
        attached, self._attached = self._attached, False
        if attached and self._folder is not None:
            self._folder.detach()
