#!/usr/bin/env bats
# systems.bats - a whole release on bare systems, most of them without /proc. It needs root, and takes minutes.
load release

bootstrap() { # DIR SUITE
    quietly unshare -m debootstrap --variant=minbase "$2" "$1" "$(debian_archive)"
    rm "$1"/var/cache/apt/archives/*.deb
    echo force-unsafe-io >"$1/etc/dpkg/dpkg.cfg.d/no-flush"
}

inside() {
    env -u TMPDIR PATH=/usr/local/bin:/usr/bin:/usr/sbin:/bin:/sbin DEBIAN_FRONTEND=noninteractive \
        chroot system /bin/sh -ec "$1" 3>&-
}

add_release() {
    ninja -C "$DIST_BUILD/linux-x86_64" fleet
    cp "$DIST_BUILD/linux-x86_64/fleet" "$BATS_TEST_DIRNAME/race.sh" "$root/examples/hello.c" "$root/scripts/deps.sh" system
    cp -R "$DIST" system/dist
}

bare_debian() { # SUITE
    base=$(cached "debian-$1" bootstrap "$1")
    cp -a "$base" system
    cp /etc/hosts /etc/resolv.conf system/etc
}

debian() { # SUITE
    bare_debian "$1"
    add_release
}

# Tests make namespaces of their own, which the kernel refuses in a chroot. So this changes the root of a mount namespace.
as_newcomer() { # COMMANDS
    unshare -m sh -ec '
        mount --bind system system
        cd system
        mount -t proc proc proc
        mount --rbind /dev dev
        mount --rbind /sys sys
        pivot_root . mnt
        cd /root
        umount -l /mnt
        exec env -i HOME=/root TERM=xterm PATH=/usr/local/bin:/usr/bin:/usr/sbin:/bin:/sbin \
            DEBIAN_FRONTEND=noninteractive NODE_EXTRA_CA_CERTS=/trusted.crt sh -ec "$1"' sh "$1" </dev/null 3>&-
}

# Its downloads take the same way as ours, so it trusts the same authorities.
debian_with_git_and_make() {
    bare_debian bookworm
    cp /etc/ssl/certs/ca-certificates.crt system/trusted.crt
    cp "$BATS_TEST_DIRNAME/first_use.sh" system
    as_newcomer 'apt-get -qq update && apt-get -qq install --no-install-recommends git make'
}

races_and_leaves() { # COMMAND_THAT_UNINSTALLS
    inside /race.sh
    before=$(tar -c system/data | digest)
    inside "$1"
    same "$(find system/usr -name '*strata*')" ""
    same "$(tar -c system/data | digest)" "$before"
    rm -r system/data
}

static_program_works() {
    inside 'sh /dist/install.sh'
    races_and_leaves 'sh /usr/local/share/strata/uninstall.sh'
}

all_packages_work() {
    static_program_works
    inside 'apt-get -qq update && apt-get -qq install --no-install-recommends /dist/strata_*.deb && strata --version'
    inside 'apt-get -qq install --no-install-recommends /dist/libstrata*.deb && /deps.sh build'
    inside 'cd /tmp && cc /hello.c $(pkg-config --cflags --libs strata) && strata init && ./a.out'
    races_and_leaves 'dpkg --purge strata libstrata0 libstrata-dev'
    # The tools of the tests are a gigabyte, so apt only plans their installation.
    inside 'echo "APT::Get::Simulate true;" >/etc/apt/apt.conf.d/simulate'
    inside 'for list in check-long style dist check-dist; do /deps.sh $list; done'
}

@test "BusyBox alone, as in Alpine: the static program" {
    mkdir -p system/{bin,dev,tmp}
    cp "$(command -v busybox)" system/bin
    cp -a /dev/null system/dev
    chroot system /bin/busybox --install /bin
    add_release
    static_program_works
}

@test "Debian 11: the static program" {
    debian bullseye
    static_program_works
}

@test "Debian 12: all packages, and deps.sh" {
    debian bookworm
    all_packages_work
}

@test "Debian 12 with only git and make: the README's commands in a clone, and a first use outside it" {
    debian_with_git_and_make
    git clone -q --bare "$root" system/srv/strata.git
    as_newcomer 'git clone -q file:///srv/strata.git && cd strata && make demo && make check && make && make install'
    as_newcomer 'rm -r strata && /first_use.sh'
}

@test "Debian 12 with only git and make: a first use after installing the package" {
    debian_with_git_and_make
    cp "$DIST"/strata_*.deb system/root
    as_newcomer 'apt-get -qq install --no-install-recommends ./strata_*.deb && /first_use.sh'
}

@test "Debian 13: all packages, and deps.sh" {
    debian trixie
    all_packages_work
}

@test "arm64 under QEMU shares a workspace with x86-64" {
    unpack linux-arm64
    sh "$DIST/install.sh" "$prefix"
    in_workspace
    try 0 add "from Intel"
    run -0 qemu-aarch64 ../linux-arm64/bin/strata next
    has "$output" "from Intel"
    qemu-aarch64 ../linux-arm64/bin/strata fact set api port 8080
    try 0 fact get api port
    same "$output" 8080
    try 0 doctor
}

@test "a cluster forms from the archives alone: a member on x86-64, and a guest on arm64 under QEMU" {
    unpack linux-x86_64
    unpack linux-arm64
    "$BATS_TEST_DIRNAME/cluster.sh" "$PWD/linux-x86_64/bin/strata" "$PWD/linux-arm64/bin/strata" 3>&-
}

@test "on each platform, both programs are within their limits of size" {
    for platform in {linux,macos}-{x86_64,arm64}; do
        unpack "$platform"
    done
    same "$(find . ! -name strata-serve -size "+${STRATA_SIZE_MAX}c")" ""
    same "$(find . -size "+${SERVE_SIZE_MAX}c")" ""
}

@test "lintian finds nothing, and the formula is Ruby" {
    lintian --allow-root --display-info --fail-on error,warning,info "$DIST"/*.deb
    ruby -wc "$DIST/strata.rb"
}

@test "another project uses Strata as a Meson subproject" {
    mkdir subprojects
    ln -s "$root" subprojects/strata
    cp "$root/examples/hello.c" .
    printf '%s\n' "project('hello', 'c')" "executable('hello', 'hello.c', dependencies: dependency('strata'))" >meson.build
    run -0 meson setup build --force-fallback-for=strata
    hasnt "$output" cmocka
    ninja -C build hello
    "$DIST_BUILD/linux-x86_64/strata" init --new
    has "$(build/hello)" "port is 9090"
}

@test "a build in other directories, with an empty cache, has the same bytes" {
    git clone -q "$root" other
    (umask 077 && STRATA_DIST_CACHE=$PWD/cache other/packaging/dist.sh deeper/work again)
    diff "$DIST/SHA256SUMS" again/SHA256SUMS
}
