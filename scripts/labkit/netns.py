"""Sockets and child processes in one of the lab's network namespaces, from a process outside it."""

from __future__ import annotations

import contextlib
import ctypes
import os
from collections.abc import Iterator
from typing import BinaryIO

from .layout import netns_path

CLONE_NEWNET = 0x40000000

libc = ctypes.CDLL(None, use_errno=True)


def join(namespace: BinaryIO) -> None:
    if libc.setns(namespace.fileno(), CLONE_NEWNET) != 0:
        number = ctypes.get_errno()
        raise OSError(number, f"setns: {os.strerror(number)}")


@contextlib.contextmanager
def inside(name: str) -> Iterator[None]:
    """For the calling thread, and only briefly: `lab down` kills what it finds in there."""
    with open("/proc/thread-self/ns/net", "rb") as own, open(netns_path(name), "rb") as other:
        join(other)
        try:
            yield
        finally:
            join(own)
