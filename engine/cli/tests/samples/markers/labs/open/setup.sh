#!/bin/sh
# @setup-script-comment@
echo "# kept" > /tmp/b # @trailing-script-comment@
