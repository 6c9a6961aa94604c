name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      part: ci
  sanitizers:
    uses: ./.github/workflows/test.yml
    with:
      part: asan
