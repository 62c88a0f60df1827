{
  "apiVersion": "labkit.dev/v1alpha1",
  "kind": "Lab",
  "metadata": {
    "name": "secret"
  },
  "title": {
    "en": "Read the number",
    "ko": "번호 읽기"
  },
  "minutes": 5,
  "cluster": {
    "etcd": {
      "members": 1
    }
  },
  "variants": {
    "number": {
      "integer": [
        1000,
        9999
      ]
    }
  },
  "submission": {
    "allow": [
      "etcdctl",
      "wait"
    ]
  },
  "setup": [
    {
      "id": "hide",
      "etcdctl": "put hidden ${number}"
    }
  ],
  "tasks": [
    {
      "id": "find",
      "title": {
        "en": "Find it",
        "ko": "찾기"
      }
    }
  ],
  "exam": {
    "labVersion": "4dee50248996cc0e",
    "points": 10,
    "questions": [
      {
        "task": "find",
        "id": "number",
        "title": {
          "en": "The number is told",
          "ko": "번호를 말했다"
        }
      }
    ]
  }
}
