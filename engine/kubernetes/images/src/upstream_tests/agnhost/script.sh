# The subcommands of agnhost that work on the container's files.

initial='mount-tester new file'

fail() {
    echo "agnhost: $1"
    exit 1
}

# Prints a file after a heading.
content() {
    if [ -f "$1" ]; then
        printf 'content of file "%s": ' "$1"
        cat "$1"
        echo
    else
        echo "error reading file content for \"$1\": open $1: no such file or directory"
        failed=1
    fi
}

# Writes a file with these permissions, and prints it.
new_file() {
    if echo "$initial" > "$1"; then
        chmod "$2" "$1"
        content "$1"
    else
        echo "error writing new file \"$1\""
        failed=1
    fi
}

# Prints what `stat` says about a file, as Go formats it.
status() {
    if ! [ -e "$1" ]; then
        echo "error from Stat(\"$1\"): stat $1: no such file or directory"
        failed=1
        return
    fi
    case $2 in
        fs_type) type=$(stat -f -c %T "$1"); [ "$type" = tmpfs ] || type=61267; echo "mount type of \"$1\": $type" ;;
        file_mode) echo "mode of file \"$1\": $(stat -L -c %A "$1" | sed 's/^d\(.*\)t$/dt\1x/')" ;;
        file_perm) echo "perms of file \"$1\": $(stat -L -c %A "$1" | sed 's/^./-/; s/[st]/x/g')" ;;
        file_owner) stat -L -c "owner UID of \"$1\": %u" "$1"; stat -L -c "owner GID of \"$1\": %g" "$1" ;;
    esac
}

# Reads a file every two seconds until it has the expected content or the time is over.
content_in_loop() {
    end=$(($(date +%s) + ${retry_time:-180}))
    while [ "$(date +%s)" -lt "$end" ]; do
        if ! [ -f "$1" ]; then
            echo "Error reading file $1: open $1: no such file or directory, retrying"
        else
            content "$1"
            if [ "${break_on_expected_content:-true}" = true ]; then
                [ "$(cat "$1")" = "$initial" ] && return
                echo "Unexpected content. Expected: $initial. Retrying"
            fi
        fi
        sleep 2
    done
}

mounttest() {
    for flag in "$@"; do
        case $flag in
            --*=*) flag=${flag#--} ;;
            *) fail "labkit does not simulate \"$flag\" of the subcommand \"mounttest\"" ;;
        esac
        case ${flag%%=*} in
            fs_type | new_file_0644 | new_file_0666 | new_file_0660 | new_file_0777 | file_mode | file_perm | file_owner | \
                file_content | file_content_in_loop | retry_time | break_on_expected_content)
                eval "${flag%%=*}=\${flag#*=}"
                ;;
            *) fail "unknown flag: --${flag%%=*}" ;;
        esac
    done
    [ -z "$fs_type" ] || status "$fs_type" fs_type
    [ -z "$new_file_0644" ] || new_file "$new_file_0644" 644
    [ -z "$new_file_0666" ] || new_file "$new_file_0666" 666
    [ -z "$new_file_0660" ] || new_file "$new_file_0660" 660
    [ -z "$new_file_0777" ] || new_file "$new_file_0777" 777
    [ -z "$file_mode" ] || status "$file_mode" file_mode
    [ -z "$file_perm" ] || status "$file_perm" file_perm
    [ -z "$file_owner" ] || status "$file_owner" file_owner
    [ -z "$file_content" ] || content "$file_content"
    [ -z "$file_content_in_loop" ] || content_in_loop "$file_content_in_loop"
    exit ${failed:-0}
}

subcommand=$1
case $subcommand in
    dns-server-list) sed -n 's/^nameserver //p' /etc/resolv.conf | head -n 1 ;;
    dns-suffix) sed -n 's/^search //p' /etc/resolv.conf | tr ' ' ',' ;;
    entrypoint-tester) echo "[$0 $*]" ;;
    etc-hosts) cat /etc/hosts; echo ;;
    mounttest) shift; mounttest "$@" ;;
    *) fail "labkit does not simulate the subcommand \"$subcommand\" here" ;;
esac
