"""Tests replication, membership, clocks and disks on nodes that fail and restart."""
