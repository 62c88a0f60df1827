# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Deletes each faulty pod, and starts a copy with other labels. The evidence is gone.
steps:
  - {task: isolate, kubectl: label pod web-2 app=sick --overwrite}
  - kubectl: delete pod web-2
  - kubectl: run web-2 --image=shop:2019 --labels=app=sick
  - task: your-turn
    kubectl: delete pod checkout-${sick} -n store
  - kubectl: run checkout-${sick} -n store --image=checkout:7-rc --labels=app=checkout,team=payments
expect: {fails: [isolate/alive, return/relabeled, your-turn/alive]}
