// What a student waits for: the overview, the commands that replay the work, and the grading of a program.

import { copiedCourse, newCourse, referringCourse } from "./courses.js";

/** The kernel counts processor time in hundredths of a second, so a short command runs several times. */
const REPETITIONS = 10;

/** A lab with several tasks, whose cluster runs workloads. */
const LAB = "keep-it-running";

/** @type {import("./main.js").Benchmark} */
export async function* overview(computer, size) {
  const student = computer.addUser("student");
  const courses =
    size === "small"
      ? { "a new course": await newCourse(student) }
      : {
          "the built-in course": student,
          "a course that lists the built-in labs": await referringCourse(student),
          "a course with copies of the built-in labs": await copiedCourse(student),
        };
  for (const [input, terminal] of Object.entries(courses)) {
    for (const words of [[], ["--labs"], ["review"]]) {
      const seconds = await computer.time(async () => {
        for (let round = 0; round < REPETITIONS; round++) await terminal.run(...words);
      });
      yield { wait: `\`${["labkit", ...words].join(" ")}\``, input, seconds: seconds / REPETITIONS };
    }
  }
}

/** @type {import("./main.js").Benchmark} */
export async function* work(computer, size) {
  const student = computer.addUser("student");
  const count = size === "small" ? 50 : 500;
  const input = `${count} commands`;
  await student.run("start", LAB);
  for (let index = 0; index < count; index++) await student.run("kubectl", ...command(index).split(" "));
  yield { wait: "`undo`", input, seconds: await student.time("undo") };
  yield { wait: "`next`", input, seconds: await student.time("next", "--skip") };
  yield { wait: "`submit`", input, seconds: await student.time("submit") };
  await student.run("stop");
  // The daemon is still ending, and its time disappears with it.
  await computer.becomeIdle();
  yield { wait: "`start`, to resume", input, seconds: await student.time("start", LAB, "--continue") };
}

/** Returns a command that changes the cluster. Every five leave it as they found it. @param {number} index */
function command(index) {
  const name = `try-${Math.floor(index / 5)}`;
  const commands = [
    `create deployment ${name} --image=nginx:1.27`,
    `create configmap ${name} --from-literal=a=b`,
    `scale deployment ${name} --replicas=2`,
    `delete configmap ${name}`,
    `delete deployment ${name}`,
  ];
  return commands[index % commands.length];
}

/** @type {import("./main.js").Benchmark} */
export async function* program(computer, size) {
  const student = computer.addUser("student");
  const wait = "`run --solution` of a program";
  if (size === "small") {
    await student.run("new", "lab", "mine", "--program");
    yield { wait, input: "a new lab", seconds: await student.time("run", "./mine", "--solution") };
  } else {
    const lab = "write-a-controller";
    yield { wait, input: `\`${lab}\``, seconds: await student.time("run", lab, "--solution") };
  }
}
