"""Tests the DNS and DHCP synchronization, the CNI plugin and the scanner."""
