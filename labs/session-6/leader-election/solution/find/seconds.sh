# Prints the seconds between the creation of the Deployment and the creation of its ReplicaSet.
created() { date -d "$(kubectl get "$@" -o jsonpath="{$P.metadata.creationTimestamp}")" +%s; }
deployment=$(P='' created deployment web)
replica_set=$(P='.items[0]' created replicasets -l app=web)
echo $((replica_set - deployment))
