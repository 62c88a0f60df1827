# yaml-language-server: $schema=../schemas/course.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Course
title:
  en: Notes
  ko: 메모
sessions:
- id: one
  title:
    en: First session
    ko: 첫 번째 시간
  labs:
  - secret
