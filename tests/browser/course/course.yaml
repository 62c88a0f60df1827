apiVersion: labkit.dev/v1alpha1
kind: Course
title: { en: Trials, ko: 시운전 }
sessions: [{ id: one, title: { en: One, ko: 하나 }, labs: [come-back, copy-a-map] }]
