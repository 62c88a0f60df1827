kubectl exec client -- curl -sS http://soup.kitchen | sed 's/.* //'
