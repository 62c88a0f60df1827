apiVersion: labkit.dev/v1alpha1
kind: Course
title: {en: Storage}
sessions: [{id: one, title: {en: One}, labs: [note]}]
