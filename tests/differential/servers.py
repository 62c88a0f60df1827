"""Starts labkit and a real kube-apiserver on the loopback address, and sends them requests."""

import base64
import http.client
import json
import os
import re
import secrets
import socket
import ssl
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import yaml

Json = Any


@dataclass
class Answer:
    code: int
    body: Json
    warnings: list[str]

    @property
    def is_refusal(self) -> bool:
        return self.code >= 300


class Server:
    def __init__(self, port: int, token: str = "", certificate: Path | None = None) -> None:
        tls = ssl.create_default_context()
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        if certificate:
            tls.load_cert_chain(certificate)
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=60, context=tls)
        self.headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})

    def send(self, method: str, path: str, body: Json = None, *, stores: bool = False) -> Answer:
        """Sends a request with the options of `kubectl --dry-run=server`. The code 599 is a lost connection."""
        if method != "GET":
            path += "?fieldValidation=Strict&fieldManager=try" + ("" if stores else "&dryRun=All")
        try:
            self.connection.request(method, path, body and json.dumps(body), self.headers)
            response = self.connection.getresponse()
            text = response.read().decode()
        except (OSError, http.client.HTTPException):
            self.connection.close()
            return Answer(599, {"message": "connection lost"}, [])
        parsed = json.loads(text) if text.startswith("{") else {"message": text}
        return Answer(response.status, parsed, response.headers.get_all("Warning", []))


def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


@contextmanager
def started(labkit: Path, kube_apiserver: Path) -> Iterator[tuple[Server, Server]]:
    """Yields the real server and labkit's."""
    with TemporaryDirectory() as name, ExitStack() as stack:
        home = Path(name)
        environment = os.environ | {"HOME": name, "XDG_STATE_HOME": f"{name}/state", "XDG_DATA_HOME": f"{name}/data"}

        def spawn(log: str, *command: str | Path) -> None:
            output = stack.enter_context((home / f"{log}.log").open("w"))
            process = subprocess.Popen(
                command, cwd=home, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output
            )
            stack.enter_context(process)
            stack.callback(process.kill)

        client, peer, port = free_ports(3)
        clients, peers, token = f"http://127.0.0.1:{client}", f"http://127.0.0.1:{peer}", secrets.token_hex(12)
        (home / "tokens").write_text(f"{token},admin,1,system:masters\n")
        subprocess.run(["openssl", "genrsa", "-out", home / "sa.key", "2048"], check=True, capture_output=True)
        etcd = f"""--name=m --listen-client-urls={clients} --advertise-client-urls={clients} --listen-peer-urls={peers}
            --initial-advertise-peer-urls={peers} --initial-cluster=m={peers}"""
        flags = f"""--etcd-servers={clients} --secure-port={port} --bind-address=127.0.0.1 --advertise-address=127.0.0.1
            --endpoint-reconciler-type=none --cert-dir=certs --service-account-issuer=https://kubernetes.default.svc
            --service-account-key-file=sa.key --service-account-signing-key-file=sa.key --token-auth-file=tokens
            --authorization-mode=Node,RBAC --service-cluster-ip-range=10.96.0.0/12 --allow-privileged=true"""
        spawn("etcd", "etcd", *etcd.split())
        spawn("real", kube_apiserver.resolve(), *flags.split())
        spawn("labkit", labkit.resolve(), "up", "--nodes", "0", "--authorization-mode", "Node,RBAC")

        real = Server(port, token)
        for _ in range(240):
            time.sleep(1)
            kubeconfig = re.search(r"export KUBECONFIG='?([^'\s]+)", (home / "labkit.log").read_text())
            if kubeconfig and real.send("GET", "/readyz").code == 200:
                break
        else:
            raise SystemExit("".join(log.read_text()[-600:] for log in home.glob("*.log")))
        # labkit's controller manager creates this account.
        real.send("POST", "/api/v1/namespaces/default/serviceaccounts", {"metadata": {"name": "default"}}, stores=True)
        config = yaml.safe_load(Path(kubeconfig[1]).read_text())
        user, url = config["users"][0]["user"], config["clusters"][0]["cluster"]["server"]
        pems = [base64.b64decode(user[f"client-{part}-data"]) for part in ("certificate", "key")]
        (home / "user.pem").write_bytes(b"\n".join(pems))
        yield real, Server(int(url.rsplit(":", 1)[1]), certificate=home / "user.pem")
