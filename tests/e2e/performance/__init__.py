"""Tests that measure a node or a cluster, and the tests of the benchmark report."""
