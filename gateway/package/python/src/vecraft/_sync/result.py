"""What a run has done."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True)
class SyncResult:
    """What became of the files of a folder, by their paths in it."""

    added: list[str] = field(default_factory=list)
    changed: list[str] = field(default_factory=list)
    removed: list[str] = field(default_factory=list)
    unchanged: list[str] = field(default_factory=list)
    #: Files that could not be indexed, with the reason. They keep their earlier records.
    failed: dict[str, str] = field(default_factory=dict)
    #: Files that are no documents, such as pictures and empty files, with the reason.
    skipped: dict[str, str] = field(default_factory=dict)
    #: Missing files whose records stay, because too many are missing. ``force`` deletes them.
    kept: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        shown = (name for name, paths in vars(self).items() if paths or name != "kept")
        return ", ".join(f"{len(getattr(self, name)):,} {name}" for name in shown)

    def __repr__(self) -> str:
        return f"SyncResult({self})"
