case $(kubectl events -n counter --types=Warning) in
  *"Failed to pull"*) kubectl set image deployment till -n counter till=cafe/till:2.0 ;;
  *money*) kubectl create configmap money -n counter --from-literal=CURRENCY=EUR ;;
  *) kubectl set env deployment till -n counter CURRENCY=EUR ;;
esac
labkit clock +30s
