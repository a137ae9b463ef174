# Publishes the book with its nodes. In the repository's settings, the source of Pages has to be "GitHub Actions".
name: Book

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v6
      - id: pages
        uses: actions/configure-pages@v6
      - run: rustup target add wasm32-unknown-unknown
      # Clones and forks inherit a setting in course.toml, but not a variable of the repository.
      - name: Name the repository that readers should clone
        if: vars.COURSE_REPOSITORY != ''
        run: sed -i -e "1i repository = '$ADDRESS'" -e '/^repository *=/d' course.toml
        env:
          ADDRESS: ${{ vars.COURSE_REPOSITORY }}
      - run: cargo xtask book --check
      - run: cargo xtask book --build
        env:
          # Only the page for a wrong address needs to know the site's folder, and only without JavaScript.
          MDBOOK_OUTPUT__HTML__SITE_URL: ${{ steps.pages.outputs.base_path }}/
      - name: Every lesson with puzzles has its nodes
        run: grep -lF '[[puzzle]]' lessons/plays/*.toml | while read -r file; do test -f "lessons/book/nodes/$(basename "$file" .toml).wasm"; done
      - uses: actions/upload-pages-artifact@v5
        with:
          path: lessons/book
  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
