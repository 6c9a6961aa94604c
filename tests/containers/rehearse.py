#!/usr/bin/env python3
"""Runs every block of the guides to containers with the real Docker and Kubernetes.

usage: tests/containers/rehearse.py [compose] [kubernetes]

Without arguments, a platform that is not available is skipped. tests/README.md lists the settings.
"""
import pathlib
import signal
import sys
import tempfile
import time
import traceback

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'e2e'))
import on_compose  # noqa: E402
import on_kubernetes  # noqa: E402
from harness import Skip  # noqa: E402

PLATFORMS = {'compose': on_compose, 'kubernetes': on_kubernetes}


def rehearse(name, may_skip):
    started, outcome, note = time.monotonic(), 'ok', ''
    try:
        with tempfile.TemporaryDirectory(prefix='ipam-containers-') as folder:
            PLATFORMS[name].rehearse(folder)
    except Skip as reason:
        outcome, note = 'skipped' if may_skip else 'FAILED', f': {reason}'
    except Exception:
        outcome, note = 'FAILED', '\n' + traceback.format_exc()
    print(f'{outcome} {name} ({time.monotonic() - started:.1f} s){note}', flush=True)
    return outcome


def main():
    names = sys.argv[1:]
    if set(names) - set(PLATFORMS):
        sys.exit(__doc__)
    # A test that is stopped must still delete its containers.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    outcomes = [rehearse(name, may_skip=not names) for name in names or PLATFORMS]
    sys.exit('FAILED' in outcomes)


if __name__ == '__main__':
    main()
