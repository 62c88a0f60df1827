// @program-comment@
async function reconcile(/* @program-block-comment@ */) {}
