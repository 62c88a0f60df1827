#!/bin/bash
kubectl create namespace shop
echo tea > /root/order
