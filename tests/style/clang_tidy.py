"""Runs clang-tidy on a set of files.

Library templates take most of the time, so many files are combined into one translation unit. If
that unit does not compile, for example because two files define the same name, it is split in half.
Each split repeats the work, so it is reported with its cause.

A unit without findings is remembered in ~/.cache/ipam, by a hash of everything that it includes.
"""
import hashlib
import json
import os
import pathlib
import re
import shlex
import subprocess

TOOL = 'clang-tidy-22'
COMPILER = 'clang++-22'
CACHE = pathlib.Path(os.environ.get('XDG_CACHE_HOME') or pathlib.Path.home() / '.cache',
                     'ipam', 'clang-tidy')
# A file belongs to the first unit with a prefix of its path. Each unit repeats the work on the
# library templates, so there are few. The helpers of the CLI and server tests are apart, because
# they define global names that other tests use for something else.
UNITS = (('src/api/', 'src/ipam/', 'src/netbox/', 'src/state/', 'src/transfer/'),
         ('src/', 'raft/'),
         ('tests/unit/cli/', 'tests/unit/server/'),
         ('tests/unit/',),
         ('',))
# The name of the combined source. With this name, clang-analyzer-* also analyzes the files that it
# includes.
SOURCE = 'UnifiedSource'
FINDING = re.compile(r'(.+?):(\d+:\d+: (?:warning|error): .*)')
WRAPPED = re.compile(r'/tests/(unit/.*_test|fuzz/fuzz_\w+)\.cpp$')
MAIN = re.compile(r'^int main\(', re.MULTILINE)
FUZZER_ENTRY = 'LLVMFuzzerTestOneInput'
INCLUDE = re.compile(r'^#include (.+)', re.MULTILINE)
# Matches the parts of a compile command that clang-tidy does not need: the compiler, the options
# for one object file, and the warning flags.
NOT_FOR_TIDY = re.compile(r'^.*?(?= -)| -(?:o|c|MF|MQ) \S+| -MD| -W\S+| -I\S+\.p(?= )')


def compile_flags(root, build):
    """Returns the compiler flags of each source file. The build directory is configured for this,
    but nothing is compiled."""
    if not os.path.exists(os.path.join(build, 'build.ninja')):
        command = ['meson', 'setup', build, '-Dtests=true', '-Dportable=false',
                   '--buildtype=plain']
    else:
        # This does nothing unless a meson.build has changed.
        command = ['ninja', '-C', build, 'build.ninja']
    done = subprocess.run(command, cwd=root, capture_output=True, text=True,
                          env={**os.environ, 'CC': 'clang-22', 'CXX': COMPILER})
    if done.returncode != 0:
        raise RuntimeError(f'{shlex.join(command)} failed:\n{done.stdout[-2000:]}{done.stderr}')
    with open(os.path.join(build, 'compile_commands.json'), encoding='utf-8') as file:
        return {os.path.relpath(os.path.join(build, entry['file']), root):
                tuple(shlex.split(NOT_FOR_TIDY.sub('', entry['command'])))
                for entry in json.load(file)}


def groups_of(files, flags):
    """Splits the files into UNITS. Returns each with the union of the compiler flags of all source
    files."""
    every = tuple(dict.fromkeys(flag for own in flags.values() for flag in own))
    groups = []
    for prefixes in UNITS:
        if group := [path for path in files if path.startswith(prefixes)]:
            groups.append((group, every))
        files = [path for path in files if not path.startswith(prefixes)]
    return groups


def together(root, files):
    """Yields the lines of a source file that combines the given files. Unit tests reuse the same
    names, and so do fuzzers. Each of them is therefore wrapped in its own namespace, which begins
    after its includes."""
    for number, path in enumerate(files):
        path = os.path.join(root, path)
        if MAIN.search(pathlib.Path(path).read_text('utf-8')):
            yield f'#define main main_{number}\n#include "{path}"\n#undef main\n'
            continue
        if not WRAPPED.search(path):
            yield f'#include "{path}"\n'
            continue
        with open(path, encoding='utf-8') as file:
            for name in INCLUDE.findall(file.read()):
                beside = os.path.join(os.path.dirname(path), name.strip('"'))
                yield f'#include "{beside}"\n' if os.path.exists(beside) else f'#include {name}\n'
        # A namespace does not separate functions with C linkage.
        yield f'#define {FUZZER_ENTRY} fuzzer_{number}\n'
        yield f'namespace file_{number} {{\n#include "{path}"\n}}\n#undef {FUZZER_ENTRY}\n'


def cache_entry(root, folder, source, flags, reported):
    """Returns the file that marks this unit as clean, or None if its includes cannot be found."""
    done = subprocess.run([COMPILER, *flags, '-w', '-M', source], cwd=folder, capture_output=True,
                          text=True)
    if done.returncode != 0:
        return None
    included = shlex.split(done.stdout.replace('\\\n', ' '))[1:]
    digest = hashlib.sha256(subprocess.check_output([TOOL, '--version']))
    for name in (__file__, f'{root}/.clang-tidy', *included):
        path = pathlib.Path(folder, name)
        facts = f'{name} {flags} {os.path.relpath(path, root) in reported}'.encode()
        # Another checkout of the same files has the same hash.
        digest.update((facts + path.read_bytes()).replace(root.encode(), b''))
    return CACHE / digest.hexdigest()


def findings(root, folder, files, flags, reported):
    """Runs clang-tidy on `files` as one translation unit, and returns the findings in the files
    listed in `reported`. Relative paths in `flags` are resolved against `folder`."""
    source = os.path.join(folder, f'{SOURCE}-{files[0].replace("/", "-")}-{len(files)}.cpp')
    with open(source, 'w', encoding='utf-8') as file:
        file.writelines(together(root, files))
    entry = cache_entry(root, folder, source, flags, reported)
    if entry and entry.exists():
        return []
    names = '|'.join(re.escape(path) for path in reported)
    done = subprocess.run([TOOL, '--quiet', f'--config-file={root}/.clang-tidy',
                           f'--header-filter=(^|/)({names})$', source, '--', *flags, '-w'],
                          cwd=folder, capture_output=True, text=True)
    found = []
    for line in done.stdout.split('\n'):
        match = FINDING.match(line)
        if match:
            path = os.path.relpath(os.path.realpath(os.path.join(folder, match.group(1))), root)
            found.append(f'{path}:{match.group(2)}')
    errors = [line for line in found if ': error: ' in line]
    if len(files) > 1 and (done.returncode != 0 or errors):
        print(f'note: {len(files)} files are checked in two halves, because they do not compile '
              f'together: {errors[0] if errors else done.stderr.strip()[-200:]}', flush=True)
        half = len(files) // 2
        return [line for part in (files[:half], files[half:])
                for line in findings(root, folder, part, flags, reported)]
    if done.returncode != 0 and not found:
        return [f'{files[0]}: {TOOL} failed: {done.stderr.strip()[-2000:]}']
    # A file may have been edited during the check.
    if entry and not found and entry == cache_entry(root, folder, source, flags, reported):
        CACHE.mkdir(parents=True, exist_ok=True)
        entry.touch()
    return found
