apiVersion: v2
name: guestbook
description: A web page and a Redis subchart (labkit's chart)
version: 1.0.0
appVersion: "2.4"
dependencies:
  - name: redis
    version: 1.0.0
    condition: redis.enabled
