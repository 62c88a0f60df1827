# yaml-language-server: $schema=../schemas/course.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Course
id: networks
title:
  en: Networks
  ko: Networks
sessions:
- id: one
  title:
    en: One
    ko: One
  labs:
  - note
