#!/bin/sh
# settings.sh check|print [FILE]: reads /etc/default/swarm as systemd does (systemd.exec(5),
# `EnvironmentFile`), for swarm.service, the installer and the commands. `print` prints each setting
# as NAME=value, without quotes. Both fail if a line about a variable of the daemon would not have
# the effect that is meant, and name that line. Other lines are left to systemd.
#
# The file looks like a script, but no shell reads it. systemd skips what it does not understand, and
# the daemon would then begin a new state in another directory.
verb=$1 file=${2:-/etc/default/swarm}
[ -r "$file" ] || exit 0
# The unit's PATH may come from that file.
export PATH="$PATH:/usr/bin:/bin" LC_ALL=C

byte_order_mark=$(printf '\357\273\277')
carriage_return=$(printf '\r')
# What a web page or a word processor puts in: U+00A0, U+00AD, U+2000 to U+207F, U+3000 and U+FEFF.
typographic=$(printf '\302[\240\255]|\342[\200\201]|\343\200\200|\357\273\277')
known='SWARM_(HOST|DATA_DIR|ENGINE|HOSTNAME|GROUP|(API|METRICS)_ADDR|TLS(CACERT|CERT|KEY))'
known="$known|DOCKER_(HOST|CONTEXT|CONFIG|TLS|TLS_VERIFY|CERT_PATH)|JDK_JAVA_OPTIONS|JAVA_HOME|PATH"
ours="(SWARM[_-][A-Z0-9_-]*|$known)"
name='[A-Za-z_][A-Za-z0-9_]*'
# systemd reads a value after any text, and only then drops it if that text is not a name.
assignment='^[^=]*=[[:blank:]]*'
in_double_quotes='([^"\\]|\\.)*'
quoted="('[^']*'|\"$in_double_quotes\")"

# Whether $line, which may span several lines of the file, matches the pattern $1.
has() { printf '%s\n' "$line" | grep -qaE "$1"; }

# Whether the text $1 begins with a variable of the daemon or assigns one, in any case of letters.
is_about_daemon() {
    printf '%s\n' "$1" | grep -qaiE -e "^[^A-Z0-9]*(export[^A-Z0-9]+)?$ours([^A-Z0-9_]|\$)" \
        -e "[[:space:]=;\"']${ours}[[:blank:]]*="
}

is_comment() {
    case ${line#"$byte_order_mark"} in *"$carriage_return"*) false ;; '' | [#\;]*) ;; *) false ;; esac
}
is_assignment() { has "^${name}[[:blank:]]*="; }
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
    # One such line makes systemd skip the whole file.
    if ! is_utf8; then
        echo "is not UTF-8; save the file as UTF-8"
    elif [ -n "$swallowed" ]; then
        echo "continues into line $swallowed; close its quote, or remove the backslash at its end"
    elif has '^(\.|source)[[:blank:]]'; then
        echo "needs a shell to read another file; put that file's settings here"
    elif ! is_about_daemon "$line"; then
        return
    elif has "^$byte_order_mark"; then
        echo "begins with a byte order mark; save the file as UTF-8 without one"
    elif has "$carriage_return"; then
        echo "ends with a carriage return alone; save the file with Unix line ends"
    elif has "$typographic"; then
        echo "has a curly quote, a no-break space or a similar character; type the line again"
    elif has '^export[[:blank:]]'; then
        echo "begins with \`export\`; remove that word"
    elif ! is_assignment; then
        echo "is not NAME=value; correct or remove it"
    elif ! has "^($known)[[:blank:]]*="; then
        echo "does not begin with a variable of the daemon; spell it as in swarm(1), in capitals"
    elif continues_comment; then
        echo "follows a comment that ends with a backslash; remove that backslash"
    elif has_open_quote; then
        echo "has a quote that is not closed; close it"
    elif has_trailing_text; then
        echo "has a comment or other text after its value; give that a line of its own, or put" \
            "the whole value in quotes"
    elif needs_shell; then
        echo "needs a shell to expand it; write the value out, or put it in single quotes"
    elif print_setting | grep -qa '^SWARM_DATA_DIR=[^/]'; then
        echo "is not an absolute path; begin it with a slash"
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
    case $setting in *DATA*DIR | *data*dir)
        echo "If a daemon has run with that line, move its state to the directory that you mean;" \
            "see swarm-upgrade(7)." >&2
    esac
    status=1
}

# Reads the next line of the file into $next. `read` keeps backslashes, and drops outer blanks.
read_next() { read -r next || [ -n "$next" ] && number=$((number + 1)); }

sed "s/$carriage_return*\$//" "$file" | {
    status=0 number=0 comment=
    while read_next; do
        line=$next first=$number comment_before=$comment comment='' swallowed=
        ! is_comment || { comment=$line; continue; }
        while is_continued && read_next; do
            ! is_about_daemon "$next" || swallowed=${swallowed:-$number}
            case $line in *\\) line=${line%?}$next ;; *) line="$line $next" ;; esac
        done
        found=$(fault)
        if [ -n "$found" ]; then
            refuse "$found"
        elif [ "$verb" = print ] && is_assignment; then
            print_setting
        fi
    done
    exit $status
}
