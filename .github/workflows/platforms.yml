# A learner's first commands, on each system that learners use. The whole proof is in proof.yml.
name: Platforms

# A branch is tested by its pull request, so no commit is tested twice.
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
  check:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v6
      - name: A fresh checkout passes no chapter, and that is the last line of both streams
        run: |
          status=0
          cargo xtask check > "$RUNNER_TEMP/check.txt" 2>&1 || status=$?
          cat "$RUNNER_TEMP/check.txt"
          test "$status" -eq 1
          grep -q 'Compiling xtask' "$RUNNER_TEMP/check.txt"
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
