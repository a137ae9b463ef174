# The whole proof, which can take hours for each job. It runs every week, so that a new release of Rust is noticed,
# and on request: see "Run workflow" under Actions. GitHub disables it in a public repository that has had no activity for
# 60 days, and from the start in a fork of one. So before each term, choose "Enable workflow" under Actions, or run:
#
#   gh workflow enable platforms.yml
#   gh workflow enable proof.yml
#   gh workflow run proof.yml
#
# On Linux a skipped test fails this workflow, except for those that need public data: see .ci/github-linux.
name: Proof

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
    inputs:
      os:
        description: The system for `cargo xtask ci`
        type: choice
        options: [ubuntu-latest, macos-latest, windows-latest]
        default: ubuntu-latest
      release:
        description: Also `ci --deep`, on Linux
        type: boolean
        default: false

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}-${{ inputs.os }}
  cancel-in-progress: true

jobs:
  ci:
    strategy:
      fail-fast: false
      matrix:
        # The first is the `rust-version` of Cargo.toml. Its linker is GNU ld, which the jail has to allow too.
        rust: ["1.88", stable, beta]
    runs-on: ${{ inputs.os || 'ubuntu-latest' }}
    timeout-minutes: 240
    env:
      RUSTUP_TOOLCHAIN: ${{ matrix.rust }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # ci reads earlier releases from the history
      - run: rustup toolchain install ${{ matrix.rust }} --no-self-update --profile minimal --component clippy,rustfmt,rust-analyzer,rust-src,llvm-tools --target wasm32-unknown-unknown
      # The other systems have no jail and no Wine, so they always skip some tests.
      - if: runner.os == 'Linux'
        run: .ci/github-linux
      - run: cargo xtask ci
  # The README's command compiles only a part of each chapter, which `ci` does not try.
  quick:
    runs-on: ${{ inputs.os || 'ubuntu-latest' }}
    timeout-minutes: 30
    env:
      RUSTUP_TOOLCHAIN: stable
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - run: rustup toolchain install stable --no-self-update --profile minimal
      - run: cargo xtask test
  # `watch` starts the deep check by itself, so it must not refuse correct code. The second seed is new in every run.
  deep-check:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    env:
      RUSTUP_TOOLCHAIN: stable
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --no-self-update --profile minimal
      - run: cargo xtask check --solutions --deep --all
      - run: cargo xtask check --solutions --deep --all --seed ${{ github.run_id }}
  # An instructor's hidden seeds and jail must not refuse correct code either.
  deep:
    if: inputs.release
    runs-on: ubuntu-latest
    timeout-minutes: 360
    env:
      RUSTUP_TOOLCHAIN: stable
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # ci reads earlier releases from the history
      - run: rustup toolchain install stable --no-self-update --profile minimal --component clippy,rustfmt,rust-analyzer,rust-src,llvm-tools --target wasm32-unknown-unknown
      - run: .ci/github-linux
      - run: cargo xtask ci --deep
