// Describes the cards and links of an application in words, for the inspector and for screen readers.

import { t } from "../../book/messages.js";

/** @import { Breakage, Card, Relation } from "../../lab/protocol" */

/** Returns the name in a card's id. @param {string} id */
export const nameIn = (id) => id.split("/").slice(2).join("/");

/** Such as `Service web`. @param {string} id */
export const titleOf = (id) => `${id.split("/")[1]} ${nameIn(id)}`;

/** @param {Breakage} problem */
export function problemOf(problem) {
  switch (problem.type) {
    case "notFound":
      return t("missing");
    case "noKey":
      return t("no key {key}", { key: problem.key });
    case "noPort":
      return t("no port {port}", { port: problem.port });
    case "noPod":
      return t("no matching Pod");
    case "noReadyPod":
      return t("no ready Pod");
    case "unresolved":
      return t("not resolved");
    case "refused":
      return t("port {port} refused", { port: problem.port });
    case "reset":
      return t("port {port} reset", { port: problem.port });
    case "noAnswer":
      return t("no answer on {port}", { port: problem.port });
    case "http":
      return `HTTP ${problem.status}`;
  }
}

/** @param {Relation} relation */
export function sentenceOf(relation) {
  const from = titleOf(relation.from);
  const to = titleOf(relation.to);
  const sentence = {
    routes: t("{from} routes to {to}", { from, to }),
    selects: t("{from} selects {to}", { from, to }),
    uses: t("{from} uses {to}", { from, to }),
    owns: t("{from} owns {to}", { from, to }),
    calls: t("{from} called {to}", { from, to }),
  }[relation.kind];
  return relation.problem ? `${sentence}: ${problemOf(relation.problem)}` : sentence;
}

/** Says what a card and the arrows from it show. @type {(card: Card, relations: Relation[]) => string} */
export function descriptionOf(card, relations) {
  const statuses = new Set(card.pods.map(({ status }) => status));
  const namespace = t("namespace {namespace}", { namespace: card.namespace });
  const facts = [titleOf(card.id), namespace, card.isMissing ? t("missing") : card.summary, ...statuses];
  const links = relations.filter(({ from }) => from === card.id).map(sentenceOf);
  return [facts.filter(Boolean).join(", "), ...links].join(". ");
}
