// Exchanges the member's record with the class server, so that a review knows the mistakes made on every computer.

import { classUrl, member } from "../book/membership.js";
import { store, stored } from "../book/page.js";
import { keyOf } from "../lab/storage.js";
import { addToRecord, readRecord } from "../work/record.js";
import { request, statusOf } from "./api.js";

const RECORD_TYPE = "application/jsonl";
/** The length of the record at the last exchange. A record only grows. */
const SENT_KEY = `${keyOf(null)}:record-sent`;

/** Sends the whole record, and adds the server's lines to it. Rejects if that has to be tried again. */
export async function exchangeRecord(server = classUrl) {
  const body = readRecord();
  try {
    const response = await request(member?.token ?? "", "record", { method: "POST", body, server }, RECORD_TYPE);
    // A network's login page answers with something else.
    if (!response.headers.get("Content-Type")?.startsWith(RECORD_TYPE)) return;
    const lines = await response.text();
    const hasGrown = readRecord() !== body;
    addToRecord(lines);
    if (!hasGrown) store(SENT_KEY, String(readRecord().length));
  } catch (error) {
    // The server would refuse the same record again.
    if (![400, 413].includes(statusOf(error))) throw error;
    store(SENT_KEY, String(body.length));
  }
}

export async function sendNewLines() {
  if (readRecord().length !== Number(stored(SENT_KEY))) await exchangeRecord();
}
