{
  "apiVersion": "labkit.dev/v1alpha1",
  "kind": "Lab",
  "metadata": {
    "name": "note"
  },
  "title": {
    "en": "A note"
  },
  "minutes": 30,
  "cluster": {
    "etcd": {
      "members": 1
    }
  },
  "submission": {
    "allow": [
      "etcdctl"
    ]
  },
  "tasks": [
    {
      "id": "put"
    }
  ],
  "exam": {
    "labVersion": "0c82fbe614e068ed",
    "points": 3,
    "questions": [
      {
        "task": "put",
        "id": "size",
        "title": {
          "en": "The number of members",
          "ko": "The number of members"
        }
      }
    ]
  }
}
