apiVersion: v2
name: crontabs
description: An optional CRD and its roles (labkit's chart)
version: 1.0.0
appVersion: "1.0.0"
