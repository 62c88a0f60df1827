apiVersion: v2
name: CHART_NAME
description: A web server, written by labkit's helm create
type: application
# The version of this chart. Increase it when you change the templates or the defaults.
version: 0.1.0
# The version of the application. It is the image's tag unless image.tag is set.
appVersion: "1.28.0"
