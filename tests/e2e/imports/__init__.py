"""Tests imports and exports. The sample files of other tools are in ../exports."""
