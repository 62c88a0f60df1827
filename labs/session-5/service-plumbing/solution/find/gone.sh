# Prints the address in the last rule on worker1.
labkit explain packet shop1 cart:80 | sed -n 's/.*--to-destination \(.*\):80$/\1/p'
