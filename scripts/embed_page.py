#!/usr/bin/env python3
"""embed_page.py OUTPUT FILE... embeds the web UI's files in C++, both plain and gzipped.

Each file is named by its path below the folder that contains them all.
The output is reproducible. {version} in index.html is replaced with a hash of all the files.
"""
import gzip
import hashlib
import os
import sys

TYPES = {'.html': 'text/html; charset=utf-8', '.css': 'text/css; charset=utf-8',
         '.js': 'text/javascript; charset=utf-8'}
# The maximum length of one C++ string literal. Not all compilers accept longer ones.
LITERAL_BYTES_MAX = 4000


def literal(data: bytes) -> str:
    """Returns the data as one or more adjacent C++ string literals."""
    def escaped(byte: int) -> str:
        is_plain = 32 <= byte < 127 and byte not in b'"\\?'
        return chr(byte) if is_plain else f'\\{byte:03o}'

    pieces = (data[at:at + LITERAL_BYTES_MAX] for at in range(0, len(data), LITERAL_BYTES_MAX))
    return '\n'.join('"' + ''.join(map(escaped, piece)) + '"' for piece in pieces) or '""'


def main() -> None:
    output, paths = sys.argv[1], sys.argv[2:]
    root = os.path.commonpath(paths)
    contents = {}
    for path in paths:
        with open(path, 'rb') as file:
            contents[os.path.relpath(path, root)] = file.read()
    whole = b''.join(name.encode() + b'\0' + data for name, data in sorted(contents.items()))
    version = hashlib.sha256(whole).hexdigest()[:12]
    lines = ['#include "page/page.hpp"', 'namespace page {', 'namespace {', 'using namespace std;',
             'constexpr File all[] = {']
    for name, data in sorted(contents.items()):
        if name == 'index.html':
            data = data.replace(b'{version}', version.encode())
        gzipped = gzip.compress(data, 9, mtime=0)
        lines.append(f'{{"{name}", "{TYPES[os.path.splitext(name)[1]]}",\n'
                     f'string_view({literal(data)}, {len(data)}),\n'
                     f'string_view({literal(gzipped)}, {len(gzipped)})}},')
    lines += ['};', '}  // namespace', 'std::span<const File> files() { return all; }',
              f'std::string_view version() {{ return "{version}"; }}', '}  // namespace page']
    with open(output, 'w', encoding='ascii') as file:
        file.write('\n'.join(lines) + '\n')


if __name__ == '__main__':
    main()
