# Commands for which labkit's etcdctl must print the same as the real one. They run in a lab.
exec 2>&1
run() { echo "\$ etcdctl $*"; etcdctl "$@"; echo "[$?]"; }
# Starts a command that does not end by itself.
start() { echo "\$ etcdctl $* &"; : > shown; etcdctl "$@" > shown & job=$!; }
await_lines() { for _ in $(seq 600); do [ "$(wc -l < shown)" -ge "$1" ] && break; sleep 0.05; done; }
stop() { kill "-$1" "$job"; wait "$job" 2> /dev/null; echo "[$?]"; cat shown; }

run put color blue
run put color green --prev-kv
printf 'two\nlines \377\001' | run put piped
run put piped < /dev/null 2> /dev/null
etcdctl get piped --print-value-only | od -An -c
run get piped -w fields
run get color --rev=2 --print-value-only
run get color --rev=99
run get '' --from-key --keys-only --order=DESCEND --limit=1
run get color --consistency=s -wjson
run get
run del piped --prev-kv -w fields
printf 'value("color") = "green"\n\nput color red\nget color\n\ndel color\n\n' | run txn -i
printf 'mod("color") = "2"\n\nput color pink\n\nget color\n\n' | run txn

start watch color --rev=1 --prev-kv; await_lines 13; stop TERM
start watch --prefix pi --rev=1 -w fields; await_lines 18; stop TERM

lease=$(etcdctl lease grant 600 | cut -d' ' -f2)
run put session open --lease="$lease"
run lease timetolive "$lease" --keys
run lease list
run lease keep-alive --once "$lease"
start lease keep-alive "$lease"; await_lines 1; stop TERM
run lease revoke "$lease"
run lease revoke "$lease"
run lease keep-alive --once "$lease"
run lease keep-alive "$lease"

run lock nightly -- sh -c 'echo "$ETCD_LOCK_KEY"; etcdctl put report a'
start lock nightly --ttl 600; await_lines 2
etcdctl lock nightly --ttl 600 echo "the second has the lock" > second & second=$!
until [ "$(etcdctl get --prefix nightly --keys-only | grep -c .)" = 2 ]; do sleep 0.05; done
cat second; stop INT; wait "$second"; cat second
start elect chief one; await_lines 2; stop INT
run get --prefix chief
run elect chief

run member list -w table
run member remove 1234
run endpoint health
run endpoint hashkv --cluster | cut -d, -f1
etcdctl endpoint status --cluster | cut -d, -f1-3,6
run alarm list
run alarm disarm
run compaction 3
run watch color --rev=1
run defrag

ETCDCTL_ENDPOINTS=${ETCDCTL_ENDPOINTS%%,*} run snapshot save backup.db
run snapshot status "${SNAPSHOT:-backup.db}" -w table
run snapshot restore backup.db --data-dir old
run snapshot restore backup.db --data-dir old
run snapshot restore backup.db --name other
ETCDCTL_CACERT=missing.crt run get color
run get color --endpoints "$ETCDCTL_ENDPOINTS" 2>&1 | grep -o 'conflicting environment variable .*\|^\[.*'
run put done yes
