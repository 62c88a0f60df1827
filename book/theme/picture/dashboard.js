// The dashboard: the objects of a resource as the API server's table, and a single object as YAML.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { toneOf } from "./shapes.js";
import { whyControls } from "./why.js";

/** @import { ObjectRow, Objects } from "../lab/protocol" */

/** The resources that engine/kit/live/src/lab/dashboard.rs allows. */
const RESOURCES = `Pods Deployments ReplicaSets StatefulSets DaemonSets Jobs CronJobs Services Ingresses
  NetworkPolicies ConfigMaps PersistentVolumeClaims PersistentVolumes StorageClasses Events Nodes Namespaces`.split(
  /\s+/,
);

/** Returns the resource of a kind, if the dashboard shows it. @param {string} kind */
export function resourceOf(kind) {
  return RESOURCES.find((plural) => plural === `${kind}s` || plural === `${kind}es`)?.toLowerCase();
}

export class Dashboard {
  #resource = element(
    "select",
    { "aria-label": t("Resource") },
    ...RESOURCES.map((name) => element("option", { value: name.toLowerCase() }, name)),
  );
  tools = element("span", { class: "filters" }, this.#resource);
  root = element("div", {
    class: "dashboard",
    tabindex: "0",
    role: "region",
    "aria-label": t("Objects"),
  });
  /** @type {{namespace: string | null, name: string} | undefined} */
  #object;
  #shown = "";
  #request;
  #onChange;

  /**
   * @param {import("../lab/connection").Ask} request
   * @param {() => void} onChange Called when the reader asks for other content.
   */
  constructor(request, onChange) {
    this.#request = request;
    this.#onChange = onChange;
    this.#resource.addEventListener("change", () => this.open(this.#resource.value));
  }

  /**
   * Shows the table of a resource, or one of its objects.
   * @param {string} resource
   * @param {string | null} [namespace]
   * @param {string} [name]
   * @param {boolean} [asksWhy]
   */
  open(resource, namespace = null, name = undefined, asksWhy = false) {
    this.#resource.value = resource;
    [this.#object, this.#shown] = [name ? { namespace, name } : undefined, ""];
    const hadFocus = this.root.contains(document.activeElement);
    this.root.replaceChildren();
    if (name) {
      const why = whyControls(this.#request, `${resource}/${name}`, namespace);
      this.root.append(this.#heading(name, why.button), why.answer, element("pre"));
      if (asksWhy) why.button.click();
    }
    if (hadFocus) this.root.focus();
    this.#onChange();
  }

  async refresh() {
    const [resource, object] = [this.#resource.value, this.#object];
    const reply = await this.#request({ verb: "objects", resource, ...object });
    const shown = JSON.stringify(reply);
    if (resource !== this.#resource.value || object !== this.#object || shown === this.#shown) return;
    this.#shown = shown;
    if ("yaml" in reply) return this.root.querySelector("pre")?.replaceChildren(reply.yaml);
    const buttons = () => [...this.root.querySelectorAll("button")];
    const focused = buttons().find((button) => button === document.activeElement)?.value;
    this.root.replaceChildren(...this.#table(reply));
    buttons()
      .find((button) => button.value === focused)
      ?.focus({ preventScroll: true });
  }

  /** @param {string} name @param {HTMLElement} why */
  #heading(name, why) {
    const back = element("button", { type: "button", class: "button small" }, t("Back to the list"));
    back.addEventListener("click", () => this.open(this.#resource.value));
    return element("p", {}, back, element("strong", {}, name), why);
  }

  /** @param {Exclude<Objects, { yaml: string }>} table */
  #table({ columns, rows, isComplete }) {
    if (rows.length === 0) return [element("p", { class: "muted" }, t("There are no such objects."))];
    const hasNamespaces = rows.some((row) => row.namespace);
    const headings = [...(hasNamespaces ? ["Namespace"] : []), ...columns].map((name) =>
      element("th", { scope: "col" }, name),
    );
    const lines = rows.map((row) => {
      const cells = row.cells.map((cell, index) => element("td", {}, this.#cell(row, columns[index], `${cell ?? ""}`)));
      return element(
        "tr",
        {},
        ...(hasNamespaces ? [element("td", { class: "muted" }, row.namespace ?? "")] : []),
        ...cells,
      );
    });
    const table = element(
      "table",
      {},
      element("thead", {}, element("tr", {}, ...headings)),
      element("tbody", {}, ...lines),
    );
    const more = t("Only the first {count} objects are shown.", { count: rows.length });
    return isComplete ? [table] : [table, element("p", { class: "muted" }, more)];
  }

  /** @type {(row: ObjectRow, column: string, text: string) => Node | string} */
  #cell({ namespace, name }, column, text) {
    if (column === "Status" && ["pods", "nodes"].includes(this.#resource.value)) {
      return element("span", { class: `is-${toneOf(text)}` }, text);
    }
    if (column !== "Name" && column !== "Reason") return text;
    const button = element("button", { type: "button", value: `${namespace}/${name}` }, text);
    button.addEventListener("click", () => this.open(this.#resource.value, namespace, name));
    return button;
  }
}
