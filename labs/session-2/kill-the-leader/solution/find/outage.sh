# Prints the longest gap between two lines of the watch, whose output is in the file `shown`.
awk 'last && $1 - last > longest {longest = $1 - last} {last = $1} END {printf "%.1f\n", longest}' shown
