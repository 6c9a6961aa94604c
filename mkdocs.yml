# Builds the manual as a searchable site, with `mkdocs serve` or `mkdocs build` (1.4 or later).
# The product's build does not use this file.
site_name: ipam
site_dir: build-site
use_directory_urls: false
theme:
  name: readthedocs
  highlightjs: false
hooks: [scripts/site_hooks.py]
