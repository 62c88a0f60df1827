"""A controller for Websites, on kopf and the official client."""

import logging
import queue
import secrets
import threading
from typing import Any

import kopf
from kubernetes import client, config, dynamic

Object = dict[str, Any]

config.load_kube_config()
kinds = dynamic.DynamicClient(client.ApiClient()).resources
websites = kinds.get(api_version="example.com/v1", kind="Website")
deployments = kinds.get(api_version="apps/v1", kind="Deployment")
secret_objects = kinds.get(api_version="v1", kind="Secret")


def reconcile(namespace: str, name: str) -> None:
    site = get(websites, namespace, name)
    if not site or site["metadata"].get("deletionTimestamp"):
        return
    print(f"{namespace}/{name} wants {site['spec']['replicas']} replicas of {site['spec']['image']}")

    # Your code goes here. kopf.append_owner_reference(object, site) makes the Website an object's controller.


def get(kind: Any, namespace: str, name: str) -> Object | None:
    """Reads from the API server. To write, use kind.create(object), kind.replace(object) or kind.status.replace(object)."""
    try:
        return dict(kind.get(namespace=namespace, name=name).to_dict())
    except dynamic.exceptions.NotFoundError:
        return None


def new_secret(site: Object) -> Object:
    """Returns a Secret with a new random password. It is not stored yet."""
    name, namespace = site["metadata"]["name"], site["metadata"]["namespace"]
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"generateName": f"{name}-", "namespace": namespace, "labels": {"website": name}},
        "stringData": {"password": secrets.token_urlsafe(12)},
    }


def new_deployment(site: Object, secret_name: str) -> Object:
    """Returns a Deployment whose pods get the password from a Secret. It is not stored yet."""
    name, namespace = site["metadata"]["name"], site["metadata"]["namespace"]
    container = {"name": "web", "image": site["spec"]["image"], "envFrom": [{"secretRef": {"name": secret_name}}]}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {
            "replicas": site["spec"]["replicas"],
            "selector": {"matchLabels": {"website": name}},
            "template": {"metadata": {"labels": {"website": name}}, "spec": {"containers": [container]}},
        },
    }


# The rest calls reconcile when a Website or an object that it owns changes, and a second after each error.
keys: queue.SimpleQueue[tuple[str, str]] = queue.SimpleQueue()


@kopf.on.event("example.com", "websites")
@kopf.on.event("apps", "deployments")
@kopf.on.event("", "v1", "secrets")
def enqueue(body: kopf.Body, **_: Any) -> None:
    for site in [{"kind": body["kind"], "name": body.meta["name"]}, *body.meta.get("ownerReferences", [])]:
        if site["kind"] == "Website":
            keys.put((body.meta["namespace"], site["name"]))


def work() -> None:
    while True:
        key = keys.get()
        try:
            reconcile(*key)
        except Exception as error:  # noqa: BLE001
            logging.getLogger(__name__).error("reconcile %s/%s: %r", *key, getattr(error, "reason", error))
            threading.Timer(1, keys.put, [key]).start()


threading.Thread(target=work, daemon=True).start()
