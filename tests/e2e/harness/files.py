"""Reads and writes the files in a test's folder."""
import json
import os
import pathlib
from typing import Any


def write(env, name, text):
    os.makedirs(os.path.dirname(env.path(name)), exist_ok=True)
    with open(env.path(name), 'w', encoding='utf-8') as file:
        file.write(text)
    return name


def replace_file(env, name, text):
    """Replaces a file atomically, because the process may read it at any time."""
    pathlib.Path(env.path(name + '.new')).write_text(text, encoding='utf-8')
    os.replace(env.path(name + '.new'), env.path(name))
    return env.path(name)


def read(env, name):
    return pathlib.Path(env.path(name)).read_text(encoding='utf-8')


def write_private_file(path, text):
    with open(path, 'w', encoding='utf-8') as file:
        file.write(text)
    os.chmod(path, 0o600)
    return path


def read_json(path: str) -> Any:
    with open(path, encoding='utf-8') as file:
        return json.load(file)
