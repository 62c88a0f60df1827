#!/bin/bash
kubectl -n shop wait pod/counter --for=condition=Ready
