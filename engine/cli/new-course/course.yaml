@@SCHEMA:course@@
apiVersion: labkit.dev/v1
kind: Course
id: @@ID@@                  # students' work is stored under it, so never change it
title: {en: "@@NAME@@", ko: "@@NAME@@"}
solutions: never                  # when students see the solutions: never, always, or from a date
sessions:
  - id: session-1
    title: {en: First session, ko: 첫 번째 세션}
    labs: [@@LAB@@]               # folders beside this file, or names such as builtin:kill-the-leader
