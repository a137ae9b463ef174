# A learner's first commands, on each system that learners use, and with the oldest, the current and the next Rust.
# The whole proof is in proof.yml. Because this workflow has a schedule, GitHub disables it in a public repository that
# has had no activity for 60 days: proof.yml says how to enable it.
name: Platforms

# A branch is tested by its pull request, so no commit is tested twice.
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "47 2 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        # The first is the `rust-version` of Cargo.toml.
        rust: ["1.88", stable, beta]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    env:
      RUSTUP_TOOLCHAIN: ${{ matrix.rust }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install ${{ matrix.rust }} --no-self-update --profile minimal
      - name: A fresh checkout passes no chapter, prints no warning, and ends with the score
        run: |
          status=0
          cargo xtask check > "$RUNNER_TEMP/check.txt" 2>&1 || status=$?
          cat "$RUNNER_TEMP/check.txt"
          test "$status" -eq 1
          grep -q 'Compiling xtask' "$RUNNER_TEMP/check.txt"
          if grep -q '^warning' "$RUNNER_TEMP/check.txt"; then exit 1; fi
          tail -n 1 "$RUNNER_TEMP/check.txt" | grep -q '^0 of 10 chapters passed'
      - name: A solved chapter passes
        run: |
          for id in lamport_clock vector_clock hybrid_clock mutual_exclusion snapshot; do
            cp "solutions/ch02-time-and-clocks/src/$id.rs" exercises/ch02-time-and-clocks/src/
          done
          cargo xtask check ch02 2>&1 | tee "$RUNNER_TEMP/check.txt"
          tail -n 1 "$RUNNER_TEMP/check.txt" | grep -q '^1 of 10 chapters passed'
      - name: The command can be rebuilt while it runs
        run: |
          cargo fetch --locked
          cargo test --package bootstrap
