"""An erasure that can be waited for."""

from __future__ import annotations

from dataclasses import dataclass, field

from vecraft_client import erasures
from vecraft_client._sync import Operations


@dataclass(frozen=True)
class Erasure(erasures.Erasure):
    """An erasure as it was when it was read."""

    _client: Operations = field(repr=False, compare=False)

    @classmethod
    def of(cls, client: Operations, read: erasures.Erasure) -> Erasure:
        return cls(**vars(read), _client=client)

    def wait(self, timeout: float | None = None) -> Erasure:
        """Waits until no file holds the contents; raises if it is blocked, or the time is over."""
        return self.of(self._client, self._client.wait_for_erasure(self.id, timeout=timeout))

    def verify(self) -> Erasure:
        """Inspects every place again."""
        return self.of(self._client, self._client.get_erasure(self.id, verify=True))
