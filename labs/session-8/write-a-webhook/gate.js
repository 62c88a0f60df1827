/// <reference path="labkit.d.ts" />

// The API server calls this function before it stores a new or changed pod.
/** @type {Admit} */
async function admit(request, api) {
  const pod = request.object;
  for (const container of pod.spec.containers) {
    console.log(request.operation, `${request.namespace}/${pod.metadata.name}`, container.image);
  }

  // To refuse the request, return { allowed: false, message: "..." }.
  return { allowed: true };
}
