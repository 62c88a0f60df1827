apiVersion: v2
name: redis
description: One Redis server without storage
version: 1.0.0
appVersion: "7.4"
