name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-latest
    # .ci/run installs Debian packages as root. An init process reaps the nodes that outlive their parent.
    container: {image: "golang:1.26", options: --init}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the samples follow the changes, and some tests build earlier releases
      - run: git config --global --add safe.directory "$PWD" && .ci/run
