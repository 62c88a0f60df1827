apiVersion: labkit.dev/v1alpha1
kind: Course
id: networks
title: {en: Networks}
sessions: [{id: one, title: {en: One}, labs: [note]}]
