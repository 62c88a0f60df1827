// The messages between a page and the class server, generated from the types in engine/class/src/protocol.
// Do not edit. To update: LABKIT_BLESS=1 cargo test -p labkit-class typescript

/** `POST pulse` */
export type PulseRequest = {
  /** The lab that is open. */
  lab?: string | null;
  /** Raises or lowers the hand. */
  hand?: boolean | null;
  vote?: Vote | null;
};

export type Vote = { quiz: string; question: string; choice: string };

/** The reply to any request that fails. */
export type Refused = { error: string };

/** The reply to `POST join`. */
export type Welcome = { token: string; id: string; name: string; course: Text } | { needsName: boolean; course: Text };

export type Text = { en: string; ko: string; [language: string]: string };

/** The reply to `POST pulse`. */
export type Pulse = {
  now: string;
  hand: boolean;
  announcements: Array<Announcement>;
  /** The revision of each lab's records. A server of release 0.1.0 has no records. */
  records: Record<string, string> | null;
  /** The revision of each lab's latest journal, for clients of release 0.1.0. */
  work: Record<string, string>;
  exams: Array<Exam>;
};

export type Announcement = { id: number; at: string; text: string };

export type Exam = {
  lab: string;
  title: Text;
  state: ExamState;
  opens: string;
  /** Includes the student's extra time. */
  closes: string;
  minutes: number;
  secondsLeft: number;
  secondsUntilOpen: number;
};

export type ExamState = "scheduled" | "open" | "closed";

/** The reply to `POST records/LAB?base=REVISION`, whose body has the records that are new since that revision. Without `base`, it has all the sender's records. */
export type Acknowledgement = {
  /** The `base` of the next request, unless the server has no work. */
  revision: string | null;
  /** Whether the server may lack records that were sent earlier. The sender must then send all its records. */
  needsAll: boolean;
  /** The key of the latest entry. If the sender lacks it, the student has continued on another computer. */
  latest: string | null;
  /** Whether the lab is an exam, and its latest entry arrived after the end. */
  isLate: boolean;
};

/** The reply to `PUT work/LAB`, whose body is a journal of release 0.1.0. */
export type JournalStored = { revision: string; isLate: boolean };

/** The reply to `GET staff/wall?lab=LAB`. */
export type Wall = {
  now: string;
  course: Text;
  joinLink: string | null;
  lab: string;
  labs: Array<WallLab>;
  students: Array<WallStudent>;
  wrongAnswers: Array<WrongAnswer>;
  votes: Array<Poll>;
  announcements: Array<Announcement>;
};

export type WallLab = {
  name: string;
  number: string;
  title: Text;
  pointsMax: number;
  /** The number of students who have the lab open. */
  active: number;
  tasks: Array<WallTask>;
  exam: WallExam | null;
};

export type WallTask = { id: string; title: Text };

export type WallExam = { opens: string | null; closes: string | null; minutes: number };

export type WallStudent = {
  key: string;
  id: string;
  name: string;
  secondsSinceSeen: number | null;
  secondsWithHand: number | null;
  openLab: string | null;
  extraMinutes: number;
  work: WallWork | null;
};

export type WallWork = {
  /** The index of the current task. */
  task: number;
  /** For each task that has ended, whether all its checks passed. */
  done: Array<boolean>;
  /** The most points that the student has reached in any attempt. */
  points: number;
  /** The first check of the current task that does not pass. */
  check: Text | null;
  secondsSinceProgress: number;
  hints: number;
  /** The number of attempts besides the current one. */
  otherVersions: number;
  received: string;
  isLate: boolean;
};

export type WrongAnswer = { question: Text; answer: string; count: number };

export type Poll = { quiz: string; question: string; choices: Array<ChoiceCount> };

export type ChoiceCount = { choice: string; count: number };

/** The reply to `POST staff/link` and `staff/revoke`. */
export type Link = { link: string };
