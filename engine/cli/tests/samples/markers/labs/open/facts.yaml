apiVersion: labkit.dev/v1
kind: Facts
task: work
drafted: [there]
decisions: [{example: wrong/none, mistakes: [there], accepted: [value]}]
facts:
  - {id: value, title: "@fact-title@", points: 1, has: {of: configmap/c, fields: {data: {word: "@fact-value@"}}}}
