// What an author waits for: lint, the book, and the draft of a demonstration.

import { courseOfSize, editOwnLab, newCourse, OWN_LAB } from "./courses.js";

/** The tasks of a demonstration, each with the command that solves it. */
const TASKS = [
  ["Open the shop", "kubectl create deployment shop --image=nginx:1.27 --replicas=2"],
  ["Expose it", "kubectl expose deployment shop --port=80"],
  ["Store the prices", "kubectl create configmap prices --from-literal=tea=4"],
  ["Scale it", "kubectl scale deployment shop --replicas=4"],
  ["Set the currency", "kubectl set env deployment/shop CURRENCY=EUR"],
  ["Count the stock", "kubectl create job stock --image=busybox -- echo 12"],
];

/** @type {import("./main.js").Benchmark} */
export async function* lint(computer, size) {
  const author = computer.addUser("author");
  const terminal = size === "small" ? await newCourse(author) : author;
  for (const lab of size === "small" ? [OWN_LAB] : ["keep-it-running", "kill-the-leader"]) {
    for (const wait of ["`lint`", "`lint` again"]) {
      yield { wait, input: `\`${lab}\``, seconds: await terminal.time("lint", lab) };
    }
  }
}

/** @type {import("./main.js").Benchmark} */
export async function* book(computer, size) {
  const { input, course } = await courseOfSize(computer.addUser("author"), size);
  yield { wait: "`book build`", input, seconds: await course.time("book", "build") };
  yield { wait: "`book build` again", input, seconds: await course.time("book", "build") };
  editOwnLab(course);
  yield { wait: "`book build` after an edit of one lab", input, seconds: await course.time("book", "build") };
}

/** @type {import("./main.js").Benchmark} */
export async function* draft(computer, size) {
  const author = computer.addUser("author");
  const tasks = size === "small" ? TASKS.slice(0, 3) : TASKS;
  await author.run("new", "lab", "shop", "--demonstrate");
  for (const [title, command] of tasks) {
    await author.run("shell", "shop-draft", "-c", `labkit record --task '${title}' && ${command} && labkit clock +1m`);
  }
  const seconds = await author.time("shell", "shop-draft", "-c", "labkit record");
  yield { wait: "`record` of a demonstration", input: `${tasks.length} tasks`, seconds };
}
