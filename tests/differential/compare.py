"""Sends the same requests to labkit and to a real kube-apiserver, and counts the answers that differ.

The objects are those of seeds.yaml. Each is created as it is, with one mistake, and with each field of its kind that it
lacks. Then it is stored, and updated in one field. Needs PyYAML, etcd and openssl.
"""

import argparse
import json
import random
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import yaml

from changes import Change, Schemas, apply, edits, mistakes, walk
from servers import Answer, Json, Server, started

HERE = Path(__file__).parent
# Values that a server generates.
GENERATED = re.compile(
    r"^metadata\.(uid|resourceVersion|creationTimestamp|managedFields)|clusterIPs?\b|[nN]odePort$|controller-uid|Time$"
)
IDS = re.compile(r"[0-9a-f]{8}-[0-9a-f-]{27}|(?<=kube-api-access-)\w{5}|10\.(9[6-9]|1[01]\d)\.\d+\.\d+")


@dataclass
class Case:
    seed: Json
    changes: list[Change]
    is_update: bool = False


def leaves(answer: Answer, is_update: bool) -> dict[str, Json]:
    body = json.loads(IDS.sub("", json.dumps(answer.body)))
    found = {".".join(map(str, place)): value for place, value in walk(body) if not isinstance(value, dict | list)}
    # Controllers run only in labkit.
    changed: tuple[str, ...] = ()
    changed += ("status", "metadata.annotations", "metadata.generation", "metadata.finalizers") if is_update else ()
    changed += ("metadata.name",) if body.get("metadata", {}).get("generateName") else ()
    return {
        place: value
        for place, value in found.items()
        if value is not None and not GENERATED.search(place) and not place.startswith(changed)
    }


def compare(real: Answer, ours: Answer, is_update: bool) -> tuple[str, Json]:
    """Returns the verdict, and what differs."""
    messages = [answer.is_refusal and IDS.sub("", answer.body.get("message", "")) for answer in (real, ours)]
    if real.is_refusal != ours.is_refusal:
        return "accepted wrongly" if real.is_refusal else "refused wrongly", messages
    if real.is_refusal:
        is_equal = (real.code, messages[0]) == (ours.code, messages[1])
        return ("both refuse", None) if is_equal else ("both refuse, other message", messages)
    theirs, own = leaves(real, is_update), leaves(ours, is_update)
    if other := {key: [theirs.get(key), own.get(key)] for key in theirs | own if theirs.get(key) != own.get(key)}:
        return "both accept, other defaults", other
    warnings = [[line for line in answer.warnings if '"labkit:' not in line] for answer in (real, ours)]
    return ("both accept", None) if warnings[0] == warnings[1] else ("both accept, other warnings", warnings)


class Api:
    """Paths and types, as the real server describes them."""

    def __init__(self, real: Server) -> None:
        self.real, self.schemas = real, Schemas()
        self.resources: dict[str, dict[str, Json]] = {}

    def collection(self, manifest: Json) -> str | None:
        version = manifest["apiVersion"]
        base = "/api/v1" if version == "v1" else f"/apis/{version}"
        if base not in self.resources:
            listed = self.real.send("GET", base).body.get("resources", [])
            self.resources[base] = {entry["kind"]: entry for entry in listed if "/" not in entry["name"]}
            document = self.real.send("GET", f"/openapi/v3{base}").body
            self.schemas.types |= document.get("components", {}).get("schemas", {})
        entry = self.resources[base].get(manifest["kind"])
        return entry and f"{base}{'/namespaces/default' * entry['namespaced']}/{entry['name']}"

    def schema(self, manifest: Json) -> Json:
        group, _, version = manifest["apiVersion"].rpartition("/")
        wanted = {"group": group, "version": version, "kind": manifest["kind"]}
        types = self.schemas.types.items()
        name = next(name for name, own in types if wanted in own.get("x-kubernetes-group-version-kind", []))
        return {"$ref": name}


def manifests(folder: Path) -> Iterator[Json]:
    for file in sorted(folder.rglob("*.yaml")):
        try:
            documents = json.loads(json.dumps(list(yaml.safe_load_all(file.read_text())), default=str))
        except yaml.YAMLError:
            continue
        for document in documents:
            if isinstance(document, dict) and {"apiVersion", "kind", "metadata"} <= document.keys():
                document["metadata"].pop("namespace", None)
                yield document


def cases(options: argparse.Namespace, api: Api, servers: tuple[Server, Server]) -> Iterator[Case]:
    draw = random.Random(1)
    for manifest in filter(api.collection, manifests(options.docs)) if options.docs else ():
        every = list(mistakes(manifest))
        yield from (Case(manifest, changes) for changes in [[], *(every if options.all else draw.sample(every, 2))])
    seeds = list(filter(api.collection, yaml.safe_load_all((HERE / "seeds.yaml").read_text())))
    seeds = [seed for seed in seeds if re.search(options.kind, seed["kind"])]
    for seed in seeds:
        every = [[], *mistakes(seed), *api.schemas.additions(seed, api.schema(seed))]
        yield from (Case(seed, changes) for changes in every)
    # A stored webhook would be called.
    for seed in (seed for seed in seeds if "Webhook" not in seed["kind"]):
        answers = [server.send("POST", api.collection(seed) or "", seed, stores=True) for server in servers]
        if not any(answer.is_refusal for answer in answers):
            yield from (Case(seed, [change], is_update=True) for change in edits(seed))


def send(server: Server, collection: str, case: Case) -> Answer:
    if not case.is_update:
        return server.send("POST", collection, apply(case.seed, *case.changes))
    path = f"{collection}/{case.seed['metadata']['name']}"
    while True:
        answer = server.send("PUT", path, apply(server.send("GET", path).body, *case.changes))
        if answer.code != 409:
            return answer


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("labkit", type=Path)
    parser.add_argument("kube_apiserver", type=Path)
    parser.add_argument("--kind", default="", help="only the seeds whose kind matches this pattern")
    parser.add_argument("--docs", type=Path, help="also the manifests in this folder, each with two mistakes")
    parser.add_argument("--all", action="store_true", help="every mistake in the manifests of --docs")
    parser.add_argument("--out", type=Path, default=Path("target/differential.jsonl"), help="the differences")
    parser.add_argument("--record", action="store_true", help="write one refusal of each form to refusals.jsonl")
    options = parser.parse_args()
    newer = [re.compile(entry["pattern"]) for entry in yaml.safe_load((HERE / "newer.yaml").read_text())]
    counts: Counter[str] = Counter()
    recorded: list[str] = []
    known: set[tuple[str, str]] = set()
    with started(options.labkit, options.kube_apiserver) as servers, options.out.open("w") as out:
        api = Api(servers[0])
        for case in cases(options, api, servers):
            collection = api.collection(case.seed) or ""
            try:
                real, ours = (send(server, collection, case) for server in servers)
            except (KeyError, IndexError):
                continue  # The stored object lacks the field, as with `stringData`.
            verdict, detail = compare(real, ours, case.is_update)
            seed = f"{case.seed['kind']}/{case.seed['metadata'].get('name')}"
            line = json.dumps({"seed": seed, "update": case.is_update, "changes": case.changes, "detail": detail})
            if detail is not None and any(pattern.search(line) for pattern in newer):
                verdict = "differs between the versions"
            counts[verdict] += 1
            if detail is not None:
                print(json.dumps({"verdict": verdict} | json.loads(line)), file=out)
            elif real.code == 422 and len(message := real.body["message"]) < 600 and not IDS.search(message):
                causes = real.body["details"]["causes"]
                # A rule that many fields share is recorded once for each name of a field. A diff is left out.
                causes = [cause | {"message": cause["message"].split("\n")[0]} for cause in causes]
                forms = {(re.sub(r"\[.*?]", "", c.get("field", "")).split(".")[-1], c["message"][-25:]) for c in causes}
                entry = [seed, case.is_update, case.changes, message.split(" is invalid: ", 1)[-1].split("\n")[0]]
                if len(causes) <= 2 and not forms <= known:
                    known |= forms
                    recorded.append(json.dumps(entry, separators=(",", ":")))
    if options.record:
        (HERE / "refusals.jsonl").write_text("".join(f"{line}\n" for line in recorded))
    for verdict, count in counts.most_common():
        print(f"{count:6} {verdict}")
    refusals = counts["both refuse"] + counts["both refuse, other message"]
    print(f"{counts['both refuse'] / max(refusals, 1):.1%} of the messages are equal; see {options.out}")


if __name__ == "__main__":
    main()
