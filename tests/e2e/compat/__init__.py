"""Tests that clients of the previous release keep working and that all stored data opens."""
