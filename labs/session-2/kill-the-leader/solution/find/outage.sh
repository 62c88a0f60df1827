# Prints the longest gap in two consecutive lines of the watch, whose output is in the file `shown`. The first and the last
# line are incomplete.
grep '#' shown | sed '1d;$d' | awk '
  {second = substr($1, 7) + 0; count = length($2); gap = (second - before + 60) % 60 + 1 - (count + counted) / 20}
  NR > 1 && gap > longest {longest = gap}
  {before = second; counted = count}
  END {printf "%.1f\n", longest}'
