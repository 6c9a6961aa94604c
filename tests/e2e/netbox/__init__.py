"""Tests the NetBox-compatible API with direct requests and with the clients of NetBox."""
