"""A controller for the lab of `labkit new lab --program`. It polls, and needs no packages. Its argument names a bug."""

import base64
import http.client
import json
import os
import re
import ssl
import sys
import tempfile
import time

bug = sys.argv[1] if len(sys.argv) > 1 else ""
with open(os.path.expanduser("~/.kube/config") if bug == "ignores-kubeconfig" else os.environ["KUBECONFIG"]) as file:
    config = dict(re.findall(r"([\w-]+): (\S+)", file.read()))
context = ssl.create_default_context(cadata=base64.b64decode(config["certificate-authority-data"]).decode())
context.verify_flags = ssl.VERIFY_DEFAULT
with tempfile.NamedTemporaryFile(buffering=0) as pem:
    pem.write(base64.b64decode(config["client-certificate-data"]) + base64.b64decode(config["client-key-data"]))
    context.load_cert_chain(pem.name)
server = http.client.HTTPSConnection(config["server"].removeprefix("https://"), context=context)


def call(method, path, body=None):
    headers = {"Content-Type": "application/json", "User-Agent": "passwords/1"}
    server.request(method, f"/api/v1/namespaces/default/{path}", body and json.dumps(body), headers)
    response = server.getresponse()
    answer = json.load(response)
    if response.status >= 400:
        raise RuntimeError(answer["message"])
    return answer


done = set()
while True:
    try:
        if bug != "remembers":
            done = {secret["metadata"]["labels"]["app"] for secret in call("GET", "secrets?labelSelector=app")["items"]}
        for app in call("GET", "configmaps")["items"]:
            name = app["metadata"]["name"]
            if app.get("data", {}).get("password") == "required" and name not in done:
                owner = {"apiVersion": "v1", "kind": "ConfigMap", "name": name, "uid": app["metadata"]["uid"]}
                metadata = {"generateName": f"{name}-", "labels": {"app": name}, "ownerReferences": [owner]}
                call("POST", "secrets", {"metadata": metadata, "stringData": {"password": os.urandom(8).hex()}})
                done.add(name)
    except (OSError, RuntimeError, http.client.HTTPException) as error:
        print("failed:", error, flush=True)
        server.close()
    time.sleep(0 if bug == "floods" else 0.2)
