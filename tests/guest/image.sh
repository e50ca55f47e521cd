#!/bin/sh
# image.sh - writes the kernel and the disks of a Debian guest with systemd, PAM, polkit and sshd. It needs root.
#
#   image.sh OUT PACKAGE...     OUT gets vmlinuz and four disks; the guest finds the packages in /packages
#
# The users ann and bob play two machines, and git plays their Git host. Each home is a file system of its own,
# so that a flush by one of them saves no data of another. Debian's own files stay in the user's cache.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../..
# shellcheck source=packaging/common.sh
. "$root/packaging/common.sh"

out=$(realpath "${1:?directory for the disks}")
shift
tree=$out/tree
users="ann bob git"
system="linux-image-cloud-amd64 systemd-sysv dbus-user-session libpam-systemd polkitd openssh-server procps git curl"
# The guest has no network, so it must already have what Strata's package depends on.
libraries="libsqlite3-0 libjansson4 libyaml-0-2 libmd4c0 libutf8proc2 libnettle8 libmicrohttpd12 libcurl4"

bootstrap() { # DIR
    mmdebstrap --quiet --variant=apt --aptopt='Acquire::Check-Valid-Until "false"' --include="$system $libraries" \
        bookworm "$1/tree" "$(debian_archive)"
}

copy_debian() {
    debian=$(cached "guest-$(echo "$system $libraries" | digest)" bootstrap)
    cp -a "$debian/tree" "$tree"
    mv "$tree"/boot/vmlinuz-* "$out/vmlinuz"
    # The kernel has ext4 and NVMe built in, so it boots without an initrd.
    rm -r "${tree:?}/boot" "$tree/usr/lib/modules"
    echo '127.0.0.1 localhost guest' >"$tree/etc/hosts"
    echo guest >"$tree/etc/hostname"
    chroot "$tree" systemd-id128 new >"$tree/etc/machine-id"
}

# Under emulation, each unit costs up to a second of every boot.
mask_needless_units() {
    quietly chroot "$tree" systemctl mask systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket \
        systemd-udev-trigger.service systemd-modules-load.service modprobe@.service kmod-static-nodes.service \
        systemd-binfmt.service proc-sys-fs-binfmt_misc.automount systemd-random-seed.service systemd-sysusers.service \
        systemd-tmpfiles-setup-dev.service systemd-remount-fs.service systemd-update-utmp.service ldconfig.service \
        systemd-journal-catalog-update.service dev-hugepages.mount dev-mqueue.mount sys-kernel-debug.mount \
        sys-kernel-tracing.mount getty.target serial-getty@.service timers.target e2scrub_reap.service \
        systemd-update-utmp-runlevel.service systemd-sysctl.service systemd-pstore.service sys-fs-fuse-connections.mount \
        sys-kernel-config.mount systemd-ask-password-console.path systemd-ask-password-wall.path cryptsetup.target \
        integritysetup.target veritysetup.target remote-fs.target systemd-update-done.service
    quietly chroot "$tree" systemctl --global mask dbus.socket
    rm "$tree"/usr/lib/systemd/system-generators/* "$tree"/usr/lib/systemd/user-generators/*
    # These two would compile filters for their system calls, and build namespaces.
    sed -i -E '/^(SystemCall|Restrict|Protect|Private|MemoryDeny|LockPersonality|IPAddressDeny|DeviceAllow|ReadWritePaths)/d' \
        "$tree/usr/lib/systemd/system/systemd-journald.service" "$tree/usr/lib/systemd/system/systemd-logind.service"
}

# Root's key opens the accounts of ann and bob. The test adds the keys that open the Git host.
add_users() {
    install -d -m 700 "$tree/root/.ssh"
    ssh-keygen -q -t ed25519 -N '' -C root -f "$tree/root/.ssh/id_ed25519"
    for user in $users; do
        chroot "$tree" useradd --create-home --shell /bin/bash --password '*' "$user"
        install -d -m 700 "$tree/home/$user/.ssh"
        [ "$user" = git ] || cp "$tree/root/.ssh/id_ed25519.pub" "$tree/home/$user/.ssh/authorized_keys"
        chroot "$tree" chown -R "$user:" "/home/$user"
    done
}

configure_ssh() {
    # The default takes seconds under emulation.
    echo 'KexAlgorithms curve25519-sha256' >"$tree/etc/ssh/ssh_config.d/quick.conf"
    echo 'HostKey /etc/ssh/ssh_host_ed25519_key' >"$tree/etc/ssh/sshd_config.d/one-key.conf"
    # A step replaces the host's key, and root must still log the users in.
    printf '%s\n' 'StrictHostKeyChecking no' 'UserKnownHostsFile /dev/null' 'LogLevel ERROR' >"$tree/root/.ssh/config"
    # The Git host gets no session of systemd, so its connections end with ssh.service.
    sed -i '/pam_systemd/i session [success=1 default=ignore] pam_succeed_if.so quiet user = git' "$tree/etc/pam.d/common-session"
    sed -i '/pam_motd/d' "$tree/etc/pam.d/sshd"
    chroot "$tree" usermod --shell /bin/sh git
}

add_serial_shell() {
    install "$here/serial-shell.sh" "$tree/usr/local/sbin/serial-shell"
    cat >"$tree/etc/systemd/system/serial-shell.service" <<END
[Unit]
After=ssh.service systemd-user-sessions.service systemd-logind.service

[Service]
ExecStart=/usr/local/sbin/serial-shell
Environment=HOME=/root

[Install]
WantedBy=multi-user.target
END
    quietly chroot "$tree" systemctl enable serial-shell.service
}

# Without udev, systemd would wait for ever for a device in fstab.
mount_homes_at_boot() {
    cat >"$tree/etc/systemd/system/homes.service" <<END
[Unit]
DefaultDependencies=no
Before=local-fs.target

[Service]
Type=oneshot
ExecStart=mount -t ext4 /dev/nvme0n2 /home/ann
ExecStart=mount -t ext4 /dev/nvme0n3 /home/bob
ExecStart=mount -t ext4 /dev/nvme0n4 /home/git

[Install]
RequiredBy=local-fs.target
END
    quietly chroot "$tree" systemctl enable homes.service
}

write_disk() { # NAME DIR SIZE
    rm -f "$out/$1.disk"
    quietly mke2fs -t ext4 -T default -E "lazy_itable_init=0,root_owner=$(stat -c %u:%g "$2")" -d "$2" "$out/$1.disk" "$3"
}

write_disks() {
    for user in $users; do
        write_disk "$user" "$tree/home/$user" 512M
        find "$tree/home/$user" -mindepth 1 -delete
    done
    write_disk system "$tree" 2G
}

[ "$(id -u)" -eq 0 ] || die "only root can build the guest"
rm -rf --one-file-system "$tree"
copy_debian
mask_needless_units
add_users
configure_ssh
add_serial_shell
mount_homes_at_boot
install -D -m 644 -t "$tree/packages" "$@"
write_disks
rm -rf --one-file-system "$tree"
