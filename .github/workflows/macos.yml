# This workflow has not run yet.
name: macOS
on: [push, pull_request, workflow_dispatch]
permissions:
  contents: read
jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        machine: [macos-15, macos-15-intel]
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - name: Install the libraries and the tools of the tests
        run: |
          brew install meson pkgconf sqlite jansson libyaml xxhash md4c utf8proc libmicrohttpd gnutls node
          brew install cmocka bats-core bash jq mandoc coreutils findutils gnu-sed grep
          for tool in coreutils findutils gnu-sed grep; do
            echo "$(brew --prefix "$tool")/libexec/gnubin" >>"$GITHUB_PATH"
          done
          echo "PKG_CONFIG_PATH=$(brew --prefix sqlite)/lib/pkgconfig" >>"$GITHUB_ENV"
          npm ci --prefix src/frontends/serve --ignore-scripts
      - run: make check check-long
