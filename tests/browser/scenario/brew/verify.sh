#!/bin/bash
grep -q tea /root/cup || { echo "The cup is empty."; exit 1; }
