# Grades a class on GitHub Actions: one job per share, and one that merges the results.
#
# Save it as .github/workflows/grade.yml of a private repository (results show what hidden seeds found) that holds
#
#     submissions/       a folder or an archive for each student
#     assignment.toml
name: Grade the class

on:
  workflow_dispatch:

permissions:
  contents: read

env:
  # Where the course is, and the version of it that all shares are graded with.
  COURSE: your-name/faultlines
  COURSE_REF: main

jobs:
  share:
    name: share ${{ matrix.share }} of ${{ strategy.job-total }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      # A share that fails is no reason to stop the others.
      fail-fast: false
      matrix:
        share: [1, 2, 3, 4, 5, 6, 7]
    steps:
      - uses: actions/checkout@v6
        with:
          path: class
          persist-credentials: false
      - uses: actions/checkout@v6
        with:
          repository: ${{ env.COURSE }}
          ref: ${{ env.COURSE_REF }}
          path: course
          persist-credentials: false
      - name: Grade
        working-directory: course
        env:
          SHARE: ${{ matrix.share }}/${{ strategy.job-total }}
        run: >-
          cargo xtask grade ../class/submissions --assignment ../class/assignment.toml
          --partition "$SHARE" --out ../results
      # Even if something in this share could not be graded: the report then says what.
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: share-${{ matrix.share }}
          path: results
          overwrite: true

  report:
    needs: share
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          repository: ${{ env.COURSE }}
          ref: ${{ env.COURSE_REF }}
          path: course
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: share-*
          path: shares
      - name: Join the shares
        working-directory: course
        run: |
          mkdir -p ../report
          cargo xtask grade merge ../shares/*/ --csv ../report/scores.csv --html ../report/pages --similar
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: report
          path: report
