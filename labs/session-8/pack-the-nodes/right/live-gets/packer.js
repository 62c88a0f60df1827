// Remembers no nodes. Asks the API server about each pod that it has tried to bind, until the cache agrees.
const tried = new Set();

const milli = (text) => Math.round(quantity(text) * 1000);

class Room {
  constructor(node) {
    this.name = node.metadata.name;
    this.cpu = milli(node.status.allocatable.cpu);
    this.memory = milli(node.status.allocatable.memory);
  }

  take(pod) {
    for (const { resources } of pod.spec.containers) {
      this.cpu -= milli(resources?.requests?.cpu);
      this.memory -= milli(resources?.requests?.memory);
    }
  }
}

async function schedule(pod, api) {
  const rooms = new Map();
  for (const node of await api.live.list("Node")) {
    if (!node.spec?.unschedulable) rooms.set(node.metadata.name, new Room(node));
  }
  for (const cached of await api.list("Pod")) {
    if (cached.spec.nodeName) tried.delete(cached.metadata.uid);
    const other = tried.has(cached.metadata.uid) ? await api.live.get("Pod", cached.metadata) : cached;
    if (!other?.spec.nodeName) continue;
    if (other.metadata.uid === pod.metadata.uid) return;
    if (other.status.phase !== "Succeeded" && other.status.phase !== "Failed") {
      rooms.get(other.spec.nodeName)?.take(other);
    }
  }

  let best = null;
  for (const room of rooms.values()) {
    room.take(pod);
    if (room.cpu >= 0 && room.memory >= 0 && (!best || room.memory <= best.memory)) best = room;
  }
  if (!best) return { requeueAfter: 10 };
  tried.add(pod.metadata.uid);
  try {
    await api.bind(pod, best.name);
  } catch {
    return { requeueAfter: 1 };
  }
}
