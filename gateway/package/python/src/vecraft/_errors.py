"""The error that this package adds to those of the client."""

from vecraft_client import VecraftError


class ServerStartError(VecraftError):
    """The private server of a folder could not be started or reached."""
