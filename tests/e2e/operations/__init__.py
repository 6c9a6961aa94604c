"""Tests what operators do: the guides, installation, backups, proxies and monitoring."""
