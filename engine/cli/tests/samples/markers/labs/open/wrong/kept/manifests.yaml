{apiVersion: v1, kind: ConfigMap, metadata: {name: "@kept-wrong-name@"}}
