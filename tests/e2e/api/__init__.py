"""Tests the HTTP API: its conventions, authentication, TLS, limits and invalid input."""
