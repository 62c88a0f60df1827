# @course-comment@
apiVersion: labkit.dev/v1
kind: Course
id: markers
title: Markers
solutions: never
sessions:
  - id: week-1
    title: First week
    labs: [open, {lab: midterm, exam: true}]
  - id: week-2
    title: "@withheld-session-title@"
    labs: [{lab: later, released: false}]
