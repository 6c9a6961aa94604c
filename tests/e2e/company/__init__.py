"""A year in a company: a seeded model knows the truth, and judges the warnings of ipam.

`layout`, `world`, `life`, `dhcp`, `team` and `incidents` describe the company. `wire` and `routers`
show it to the scanner, `product` runs ipam, and the `*_checks` fill the `verdict`. Start at `run`.
"""
