{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {k: "@kept-right-value@"}}
