"""Fault injection for one node of a failover drill: its disk, its wall clock and its Python installation."""

from __future__ import annotations

import os
import shutil
import struct
import venv
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from .inputs import PACKAGE
from .network import run_tool

DISK_MEGABYTES = 8192


@contextmanager
def own_disk(folder: Path) -> Iterator[None]:
    """Mounts a file system in memory. After a failure, its files are kept in the folder."""
    run_tool("mount", "-t", "tmpfs", "-o", f"size={DISK_MEGABYTES}m,mode=700", "disk", folder)
    try:
        yield
    except Exception:
        run_tool("cp", "-a", folder, folder.with_suffix(".copy"))
        run_tool("umount", "--lazy", folder)
        folder.with_suffix(".copy").replace(folder)
        raise


def set_free_space(folder: Path, megabytes: int) -> None:
    run_tool("mount", "--options-mode=ignore", "-o", f"remount,size={shutil.disk_usage(folder).used + (megabytes << 20)}", folder)


class WallClock:
    """An adjustable wall clock for processes that run with `variables`. It uses LD_PRELOAD, because time namespaces cannot shift
    the wall clock.
    """

    def __init__(self, disk: Path) -> None:
        self._file, library = disk / "clock-error", disk.with_name("clock_error.so")
        if not library.exists():
            run_tool("cc", "-shared", "-fPIC", "-pthread", Path(__file__).with_name("clock_error.c"), "-ldl", "-o", library)
        self._file.write_bytes(bytes(8))
        self.variables = {"LD_PRELOAD": str(library), "DRILL_CLOCK_ERROR": str(self._file)}

    def set_error(self, seconds: int) -> None:
        with self._file.open("r+b") as stream:
            stream.write(struct.pack("q", seconds))


class Python:
    """An interpreter with the package that the Python strategy imports."""

    def __init__(self, disk: Path) -> None:
        venv.create(disk / "python", symlinks=True)
        self.package = next(disk.glob("python/lib/*/site-packages")) / f"{PACKAGE}.py"
        self.package.touch()
        self.variables = {"PATH": f"{disk}/python/bin:{os.environ.get('PATH', os.defpath)}"}
