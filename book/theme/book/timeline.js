// Filters the rows of a timeline by text and by component.

/** @param {HTMLElement} timeline */
export function mount(timeline) {
  const text = timeline.querySelector("input");
  const component = timeline.querySelector("select");
  if (text === null || component === null) return;
  const filter = () => {
    const words = text.value.toLowerCase().split(/\s+/);
    for (const row of timeline.querySelector("tbody")?.rows ?? []) {
      const cells = [...row.cells].map((cell) => cell.textContent ?? "");
      const hasComponent = component.value === "" || cells.slice(1, 3).includes(component.value);
      row.hidden = !hasComponent || !words.every((word) => cells.join(" ").toLowerCase().includes(word));
    }
  };
  text.addEventListener("input", filter);
  component.addEventListener("change", filter);
  // The cause of a message may be filtered out, so following a link to it clears the filter.
  timeline.addEventListener("click", ({ target }) => {
    if (!(target instanceof HTMLAnchorElement)) return;
    text.value = "";
    component.value = "";
    filter();
  });
}
