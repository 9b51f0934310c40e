#!/bin/sh
# settings.sh check|print [FILE]: reads /etc/default/swarm as systemd does (systemd.exec(5),
# `EnvironmentFile`), for swarm.service, the installer and the commands. `print` prints each setting
# as NAME=value, without quotes. Both fail if systemd would misread a line, and name that line.
#
# The file looks like a script, but no shell reads it. systemd skips what it does not understand, and
# the daemon would then begin a new state in another directory.
verb=$1 file=${2:-/etc/default/swarm}
[ -r "$file" ] || exit 0
# The unit's PATH may come from that file.
export PATH="$PATH:/usr/bin:/bin" LC_ALL=C

byte_order_mark=$(printf '\357\273\277')
name='[A-Za-z_][A-Za-z0-9_]*'
assignment="^${name}[[:blank:]]*=[[:blank:]]*"
in_double_quotes='([^"\\]|\\.)*'
quoted="('[^']*'|\"$in_double_quotes\")"

# Whether $line, which may span several lines of the file, matches the pattern $1.
has() { printf '%s\n' "$line" | grep -qaE "$1"; }

is_comment() { case ${line#"$byte_order_mark"} in '' | [#\;]*) ;; *) return 1 ;; esac; }
# Before version 254, systemd takes such a line for the rest of the comment.
continues_comment() { [ "$comment_before" != "${comment_before%\\}" ]; }
is_quoted() { has "${assignment}[\"']"; }
has_open_quote() { is_quoted && ! has "$assignment$quoted"; }
is_continued() { has_open_quote || has '(^|[^\\])(\\\\)*\\$'; }
is_utf8() { printf '%s\n' "$line" | LC_ALL=C.UTF-8 grep -qax '.*'; }

has_trailing_text() {
    if is_quoted; then
        ! has "$assignment$quoted+[[:blank:]]*\$"
    else
        has "=.*[[:blank:]](#|[A-Z][A-Z0-9_]*=)|;[[:blank:]]*\$"
    fi
}

needs_shell() { ! has "$assignment'" && has "$assignment~|[^\\\\](\\\$[A-Za-z_{(]|\`)"; }

# Prints what is wrong with $line, and the remedy; nothing if systemd reads it as it is meant.
fault() {
    if has "^$byte_order_mark"; then
        echo "begins with a byte order mark; save the file as UTF-8 without one"
    elif ! is_utf8; then
        echo "is not UTF-8; save the file as UTF-8"
    elif has '^export[[:blank:]]'; then
        echo "begins with \`export\`; remove that word"
    elif ! has "$assignment"; then
        echo "is not NAME=value; correct or remove it"
    elif continues_comment; then
        echo "follows a comment that ends with a backslash; remove that backslash"
    elif has_open_quote; then
        echo "has a quote that is not closed; close it"
    elif has_trailing_text; then
        echo "has a comment or other text after its value; give that a line of its own, or put" \
            "the whole value in quotes"
    elif needs_shell; then
        echo "needs a shell to expand it; write the value out, or put it in single quotes"
    fi
}

print_setting() {
    printf '%s\n' "$line" | sed -E "s/[[:blank:]]*=[[:blank:]]*/=/
        s/[[:blank:]]*\$//
        /^$name='/ { s/'//g; b; }
        /^$name=\"/ { s/=\"/=/; s/\"\$//; s/\\\\([\"\\\\\$\`])/\\1/g; b; }
        s/\\\\(.)/\\1/g"
}

# Names the setting but not its value, which may have a password.
refuse() {
    setting=$(printf '%s\n' "$line" | grep -aoE "${name}[[:blank:]]*=" | head -n 1 | tr -d ' =')
    echo "systemd would misread $file: line $first${setting:+ ($setting)} $1" >&2
    [ "$setting" != SWARM_DATA_DIR ] || echo "If a daemon has run with that line, move its state" \
        "to the directory that you mean; see swarm-upgrade(7)." >&2
    status=1
}

# Reads the next line of the file into $next. `read` keeps backslashes, and drops outer blanks.
read_next() { read -r next || [ -n "$next" ] && number=$((number + 1)); }

tr -d '\r' < "$file" | {
    status=0 number=0 comment=
    while read_next; do
        line=$next first=$number comment_before=$comment comment=
        ! is_comment || { comment=$line; continue; }
        while is_continued && read_next; do
            case $line in *\\) line=${line%?}$next ;; *) line="$line $next" ;; esac
        done
        found=$(fault)
        if [ -n "$found" ]; then
            refuse "$found"
        elif [ "$verb" = print ]; then
            print_setting
        fi
    done
    exit $status
}
