# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: who-are-you
# Forgets get in the first two roles, and gives the bot's role to all service accounts.
steps:
  - {task: authorize, kubectl: create role developer --verb=create --resource=deployments.apps}
  - kubectl: create rolebinding jane --role=developer --user=jane
  - kubectl: create role reader --verb=list --resource=pods
  - kubectl: create rolebinding ci-bot --role=reader --serviceaccount=default:ci-bot
  - {task: your-turn, kubectl: "create role bot -n billing --verb=get,patch --resource=deployments.apps"}
  - kubectl: create rolebinding bot -n billing --role=bot --group=system:serviceaccounts
expect:
  fails:
    [identify/certificate, identify/account, identify/stranger, authorize/deploys, authorize/reads, admit/bound, admit/refused,
     your-turn/alone, your-turn/admitted]
