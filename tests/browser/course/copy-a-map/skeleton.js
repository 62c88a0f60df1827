async function reconcile(key, api) {
  // Copy the ConfigMap here.
}
