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
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: config/deploy/toolchain.sh "python=$(cat .python-version)" nodejs=26
      - uses: actions/setup-go@v6
        with:
          go-version-file: tests/clients/go/go.mod
      - uses: dtolnay/rust-toolchain@stable
        with:
          components: rustfmt, clippy
      - name: Install Maven
        run: |
          curl -fsS https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/3.10.3/apache-maven-3.10.3-bin.tar.gz | tar -xz -C /opt
          ln -s /opt/apache-maven-3.10.3/bin/mvn /usr/local/bin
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
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: config/deploy/toolchain.sh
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
