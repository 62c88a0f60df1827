# The file `shown` has the output of the watch. Its times come from the computer's clock, and lag on a busy machine, so the
# answer is the writer's own measurement.
grep -q '^[0-9:]* #' shown || exit 1
labkit check --json | awk -F'"' '/without an acknowledged write"/ {print $4; exit}' | cut -d ' ' -f 1
