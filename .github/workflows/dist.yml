# Builds and tests the files of a release for one system. The caller has uploaded the artifact `engine`.
name: dist

on:
  workflow_call:
    inputs:
      system: {type: string, required: true}
      runner: {type: string, required: true}

permissions:
  contents: read

jobs:
  dist:
    name: ${{ inputs.system }}
    runs-on: ${{ inputs.runner }}
    timeout-minutes: 120
    env:
      SYSTEM: ${{ inputs.system }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
        with:
          cache: dist-${{ inputs.system }}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: engine
          path: ${{ runner.temp }}
      - name: Build, install the wheel and the binary, start a lab, check, grade, and build the book
        run: LABKIT_ENGINE="$RUNNER_TEMP/engine.wasm.gz" scripts/dist
      - name: Build the image, and grade a lab in it with the Job's restrictions
        if: runner.os == 'Linux'
        run: |
          docker build --file dist/labkit-image.Dockerfile --tag labkit dist
          docker run --rm --read-only --tmpfs /tmp --env HOME=/tmp --cap-drop ALL --network none \
            --volume "$PWD/engine/cli/tests/samples/0.1.0-2718534:/class:ro" labkit grade note /class/in --course /class/labs
          docker save labkit | gzip >"dist/labkit-image-$SYSTEM.tar.gz"
      - run: mv dist/labkit "dist/labkit-$SYSTEM"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: dist-${{ inputs.system }}
          path: |
            dist/labkit*
            dist/install.sh
          if-no-files-found: error
          retention-days: 7
