# This workflow has not run on GitHub.
name: Linux
on: [push, pull_request, workflow_dispatch]
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    # The scripts take their packages from Debian. Some tests mount file systems, and make network namespaces.
    container:
      image: debian:12
      options: --privileged --init --tmpfs /dev/shm:exec,size=4g
    steps:
      - run: apt-get update && apt-get install -y git make ca-certificates
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the tests of an upgrade build 0.12.0
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install GCC 16, with Debian's headers and libraries
        run: |
          micromamba create -y -p /opt/gcc --override-channels -c conda-forge gcc_impl_linux-64=16
          printf '#!/bin/sh\nexec /opt/gcc/bin/x86_64-conda-linux-gnu-gcc --sysroot=/ "$@"\n' >/usr/local/bin/gcc
          chmod +x /usr/local/bin/gcc
          ln -s gcc /usr/local/bin/cc
      - run: git config --system --add safe.directory '*' && .ci/run
