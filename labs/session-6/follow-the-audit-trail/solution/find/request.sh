# Selects the line that does not come from the kubelet.
labkit node master -- 'grep -v system:node: /var/log/kubernetes/audit.log' | sed 's/.*"auditID":"\([^"]*\)".*/\1/'
