"""Tests that clients of earlier releases keep working and that their stored data opens."""
