# Notes the count, which has to be the same after the pods have been replaced.
curl -fsS -m 3 --retry 3 http://counter/visit > /tmp/count
