# @check-script-comment@
grep -q "# kept" /tmp/b
