apiVersion: labkit.dev/v1
kind: Course
title: { en: Tests in a browser, ko: 브라우저 테스트 }
sessions:
  - id: one
    title: { en: One, ko: 하나 }
    labs:
      - builtin:run-a-pod
      - builtin:kill-the-leader
      - builtin:drills
      - come-back
      - copy-a-map
