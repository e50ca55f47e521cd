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
      - name: Build
        id: build
        run: |
          brew install meson pkgconf sqlite jansson libyaml xxhash md4c utf8proc nettle libmicrohttpd gnutls node
          PKG_CONFIG_PATH=$(brew --prefix sqlite)/lib/pkgconfig
          export PKG_CONFIG_PATH
          echo "PKG_CONFIG_PATH=$PKG_CONFIG_PATH" >>"$GITHUB_ENV"
          npm ci --prefix src/frontends/serve --ignore-scripts
          make
      - name: Play the first run, with launchd and only Apple's tools
        run: PATH=/usr/bin:/bin:/usr/sbin:/sbin STRATA=build/strata tests/macos/first_run.sh
      - name: Run the tests, with GNU's tools
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        run: |
          brew install cmocka bats-core bash jq mandoc coreutils findutils gnu-sed grep
          for tool in coreutils findutils gnu-sed grep; do
            PATH=$(brew --prefix "$tool")/libexec/gnubin:$PATH
          done
          make check check-long
