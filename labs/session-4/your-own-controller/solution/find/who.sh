# Prints the sender of the last DELETE request for the Deployment.
labkit timeline --object deployment/shop | grep ' DELETE ' | tail -1 | sed 's/.*(\(.*\))/\1/'
