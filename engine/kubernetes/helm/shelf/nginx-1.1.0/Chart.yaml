apiVersion: v2
name: nginx
description: A web server (labkit's chart)
version: 1.1.0
appVersion: "1.28.0"
