"""Keeps a collection equal to a folder of files. It needs the extra ``files``."""

from importlib.util import find_spec


def require_extra() -> None:
    """Fails before any work, rather than at the first file that needs a library."""
    for library in ("pathspec", "pypdfium2", "mammoth", "markdownify", "html5lib"):
        if find_spec(library) is None:
            raise ImportError(f"sync needs {library}: install vecraft with its extra [files]")
