"""Provides a data directory with a long history to the benchmarks in this folder."""
import argparse
import os
import shutil
import sys

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
sys.path += [os.path.join(ROOT, folder)
             for folder in ('tests/e2e', 'tools/bench/route_costs', 'tools/bench/search')]
from harness import Environment  # noqa: E402
from installation import DATA  # noqa: E402
from measured_server import generate  # noqa: E402


def add_data_options(parser: argparse.ArgumentParser) -> None:
    source = parser.add_mutually_exclusive_group()
    source.add_argument('--hosts', type=int, default=300_000, choices=(3000, 30_000, 300_000),
                        help='active hosts of the generated address plan (default: 300000)')
    source.add_argument('--data', metavar='DIR',
                        help="use a copy of this stopped server's data instead")


def provide_data(env: Environment, options: argparse.Namespace) -> None:
    if options.data:
        shutil.copytree(options.data, env.path(DATA))
    else:
        generate(env, options.hosts // 1000)
