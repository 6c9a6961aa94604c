#!/usr/bin/env python3
"""Tests that the lock file pins every npm package and works with any mirror of the registry."""
import json
import unittest
from pathlib import Path

MANIFEST, LOCK = (json.loads(Path(__file__).with_name(name).read_bytes())
                  for name in ('package.json', 'package-lock.json'))


class Lock(unittest.TestCase):
    def test_it_matches_the_manifest(self):
        self.assertEqual(LOCK['packages']['']['dependencies'], MANIFEST['dependencies'])

    def test_each_package_has_a_checksum_and_names_no_registry(self):
        for path, package in LOCK['packages'].items():
            if path:
                self.assertIn('integrity', package, path)
                self.assertNotIn('resolved', package, path)


if __name__ == '__main__':
    unittest.main()
