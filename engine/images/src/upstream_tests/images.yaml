# The images of Kubernetes' own test suite, in the format of `../catalogue/builtin.yaml`.

registry.k8s.io/e2e-test-images/agnhost:
  image: {sizeBytes: 57000000, uses: {cpu: "0", memory: 6Mi}}
  contents: {entrypoint: agnhost, programs: [agnhost, bash]}

registry.k8s.io/e2e-test-images/sample-apiserver:
  image: {sizeBytes: 26000000, uses: {cpu: 5m, memory: 30Mi}}
  contents: {entrypoint: sample-apiserver, programs: [sample-apiserver]}

# The two versions in the tests of rolling updates.

registry.k8s.io/e2e-test-images/kitten:
  image:
    sizeBytes: 57000000
    uses: {cpu: "0", memory: 6Mi}
    serves: [{port: 80, paths: {/data.json: {body: &kitten "{\n  \"image\": \"kitten.jpg\"\n}\n"}}}]
  contents:
    files: {/data.json: *kitten, /etc/os-release: "NAME=\"Alpine Linux\"\nID=alpine\n"}

registry.k8s.io/e2e-test-images/nautilus:
  image:
    sizeBytes: 57000000
    uses: {cpu: "0", memory: 6Mi}
    serves: [{port: 80, paths: {/data.json: {body: &nautilus "{\n  \"image\": \"nautilus.jpg\"\n}\n"}}}]
  contents:
    files: {/data.json: *nautilus, /etc/os-release: "NAME=\"Alpine Linux\"\nID=alpine\n"}
