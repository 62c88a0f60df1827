apiVersion: labkit.dev/v1
kind: Course
title: { en: Distributed Systems, ko: 분산 시스템 }
sessions: [{ id: one, title: { en: One, ko: 하나 }, labs: [colors, { lab: midterm, exam: true }] }]
