#!/bin/sh
# Gives the Docker engine an image busybox:lab that runs, or fails. It is made of this machine's
# busybox. Only without one is the official image used, which may need its registry.
set -eu
image=busybox:lab

works() { docker run --rm --pull never "$image" true >/dev/null 2>&1; }

! works || exit 0
if busybox=$(command -v busybox); then
    root=$(mktemp -d)
    trap 'rm -rf "$root"' EXIT
    umask 022
    chmod 755 "$root"
    mkdir "$root/bin" "$root/tmp"
    cp "$busybox" "$root/bin"
    for applet in $("$busybox" --list | grep -vx busybox); do
        ln -s busybox "$root/bin/$applet"
    done
    # The loader and the libraries, unless it is static.
    for library in $(ldd "$busybox" 2>/dev/null | grep -o '/[^ ]*'); do
        install -D "$library" "$root$library"
    done
    tar -C "$root" -c . | docker import --change 'CMD ["sh"]' - "$image" >/dev/null
else
    docker image inspect busybox >/dev/null 2>&1 || docker pull --quiet busybox >/dev/null
    docker tag busybox "$image"
fi
works
