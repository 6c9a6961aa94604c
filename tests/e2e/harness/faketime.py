"""Cleans up after processes that ran with libfaketime."""
import contextlib
import os


def remove_shared_memory(pid: int) -> None:
    """Removes the files that libfaketime leaves when its process is killed. They would make the
    `faketime` command fail whenever it gets the same process ID."""
    if os.path.exists(f'/proc/{pid}'):  # Another process has that ID by now.
        return
    for name in f'faketime_shm_{pid}', f'sem.faketime_sem_{pid}':
        with contextlib.suppress(FileNotFoundError, PermissionError):
            os.remove(f'/dev/shm/{name}')
