"""Tests the command line, with and without a server."""
