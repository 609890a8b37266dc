name: Muster
on: [push, pull_request]
permissions:
  contents: read
env:
  # In a container, the checkout belongs to another user.
  GIT_CONFIG_COUNT: 1
  GIT_CONFIG_KEY_0: safe.directory
  GIT_CONFIG_VALUE_0: "*"

jobs:
  checks:
    strategy:
      matrix:
        debian: [bookworm, trixie]
    runs-on: ubuntu-24.04
    container:
      image: buildpack-deps:${{ matrix.debian }}-scm
      options: --init --privileged # Tests create namespaces and small file systems.
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The lint compares with the first release.
      - run: ./dev lint
      - run: ./dev test

  packages:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: checks
    strategy:
      matrix:
        debian: [bookworm, trixie]
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: buildpack-deps:${{ matrix.debian }}-scm
    steps:
      - uses: actions/checkout@v5
      - run: ./dev package
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.debian }}-${{ runner.arch }}
          path: build/release/packages

  image:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: checks
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v5
      - run: ./dev image muster-image.tar
      - uses: actions/upload-artifact@v4
        with:
          name: image-${{ runner.arch }}
          path: muster-image.tar
