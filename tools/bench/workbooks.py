#!/usr/bin/env python3
"""Compares the time of `ipam import` for a workbook and for the same rows as CSV.

The run fails if a workbook takes more than twice as long as the CSV file, or if its time per row
grows by more than half from the smallest to the largest size. Use a release build.
"""
import argparse
import os
import runpy
import subprocess
import sys
import tempfile
import time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BUILDERS = runpy.run_path(os.path.join(ROOT, 'tests', 'e2e', 'imports', 'workbook_files.py'))
RATIO_MAX = 2.0
GROWTH_MAX = 1.5


def files_with(count: int) -> dict[str, bytes]:
    rows: list[list[str | int]] = [['10.0.0.0/8'], ['IP', 'Hostname', 'Description', 'Rack']]
    rows += [[f'10.{i // 62500}.{i // 250 % 250}.{i % 250 + 1}', f'host{i}', f'Server {i}', i % 40]
             for i in range(count)]
    return {'csv': ''.join(','.join(map(str, row)) + '\n' for row in rows).encode(),
            'xlsx': BUILDERS['xlsx']({'Hosts': rows}), 'ods': BUILDERS['ods']({'Hosts': rows})}


def import_seconds(binary: str, data: bytes, count: int) -> float:
    with tempfile.TemporaryDirectory() as folder:
        with open(os.path.join(folder, 'plan'), 'wb') as file:
            file.write(data)
        start = time.monotonic()
        done = subprocess.run([binary, 'import', 'plan'], cwd=folder, capture_output=True,
                              text=True, env={'IPAM_DB_PATH': os.path.join(folder, 'data')})
        seconds = time.monotonic() - start
    if done.returncode != 0 or f'{count + 1} created' not in done.stdout:
        sys.exit(f'the import failed: {done.stdout}{done.stderr}')
    return seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--rows', type=int, nargs='+', default=[10_000, 100_000],
                        help='the sizes to measure')
    parser.add_argument('--rounds', type=int, default=3, help='the fastest round counts')
    options = parser.parse_args()
    binary = os.path.abspath(options.binary)
    first: dict[str, float] = {}
    is_met = True
    print('| Rows | Format | Seconds | Relative to CSV | Relative time per row |')
    print('|---|---|---|---|---|')
    for count in sorted(options.rows):
        files = files_with(count)
        rounds = [{name: import_seconds(binary, data, count) for name, data in files.items()}
                  for _ in range(options.rounds)]
        best = {name: min(times[name] for times in rounds) for name in files}
        for name, seconds in best.items():
            ratio = seconds / best['csv']
            growth = seconds / count / first.setdefault(name, seconds / count)
            print(f'| {count:,} | {name} | {seconds:.2f} | {ratio:.2f} | {growth:.2f} |')
            is_met = is_met and (name == 'csv' or ratio <= RATIO_MAX and growth <= GROWTH_MAX)
    return 0 if is_met else 1


if __name__ == '__main__':
    sys.exit(main())
