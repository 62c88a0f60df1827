# Counts the writes to the pod until it is Running.
key=/registry/pods/default/web
field() { etcdctl get $key -w fields $2 | sed -n "s/^\"$1\" : //p"; }
writes=0
for revision in $(seq "$(field CreateRevision)" "$(field ModRevision)"); do
  [ "$(field ModRevision --rev="$revision")" = "$revision" ] || continue
  writes=$((writes + 1))
  etcdctl get $key --rev="$revision" --print-value-only | grep -q '"phase":"Running"' && break
done
echo $writes
