"""Keeps a collection equal to a folder of files. It needs the extra ``files``."""

from importlib.util import find_spec

_LIBRARIES = (
    "bs4 cloudpickle html5lib openpyxl oxmsg pypdfium2 python_calamine striprtf wcmatch yaml"
)


def require_extra() -> None:
    """Fails before any work, rather than at the first file that needs a library."""
    for library in _LIBRARIES.split():
        if find_spec(library) is None:
            raise ImportError(f"sync needs {library}: install vecraft with its extra [files]")
