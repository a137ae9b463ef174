# Compares the public API of the harness with the last release. See docs/compatibility.md.
name: API

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  compare:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    env:
      # The version of cargo-semver-checks in .ci/api has to know this Rust's rustdoc. Raise the two together.
      RUSTUP_TOOLCHAIN: "1.95.0"
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the last release is read from the history
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
      - uses: actions/cache@v5
        with:
          path: target/api/tool
          key: semver-checks-${{ runner.os }}-${{ hashFiles('.ci/api') }}
      - run: .ci/api
