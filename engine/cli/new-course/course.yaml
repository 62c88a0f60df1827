@@SCHEMA:course@@
apiVersion: labkit.dev/v1
kind: Course
title: {en: "@@NAME@@", ko: "@@NAME@@"}
sessions:
  - id: session-1
    title: {en: First session, ko: 첫 번째 세션}
    labs: [@@LAB@@]               # folders beside this file, or names such as builtin:kill-the-leader
