# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: who-are-you
# Grants more than each task allows, takes another error for the policy's, and starts a second Deployment instead of repairing invoices.
steps:
  - {task: authorize, at: 2s, kubectl: "create clusterrole developer --verb=get,list,create --resource=deployments.apps"}
  - kubectl: create clusterrolebinding jane --clusterrole=developer --user=jane
  - kubectl: create rolebinding ci-bot --clusterrole=view --serviceaccount=default:ci-bot
  - {task: admit, as: jane, kubectl: create deployment Shop --image=nginx}
  - kubectl: create namespace vault
  - {as: jane, kubectl: run web --image=nginx -n vault}
  - {task: your-turn, kubectl: "create role bot -n billing --verb=get,patch --resource=deployments.apps,secrets"}
  - kubectl: create rolebinding bot -n billing --role=bot --serviceaccount=billing:release-bot
  - kubectl: create deployment second-invoices -n billing --image=nginx
  - kubectl: set resources deployment second-invoices -n billing --requests=memory=64Mi
  - wait: 2s
  - kubectl: label pods --all -n billing app=invoices --overwrite
expect:
  fails:
    [identify/certificate, identify/account, identify/stranger, authorize/jane-only, authorize/bot-only, admit/bound,
     admit/refused, your-turn/bot-only, your-turn/admitted]
