labkit node node02 -- sed -i s/v1.35/v1.36/ /etc/apt/sources.list.d/kubernetes.list
labkit node node02 -- apt-get update
labkit node node02 -- apt-mark unhold kubeadm kubelet kubectl
labkit node node02 -- apt-get install -y kubeadm=1.36.3-1.1
labkit node node02 -- kubeadm upgrade node
kubectl drain node02 --ignore-daemonsets
labkit node node02 -- apt-get install -y kubelet=1.36.3-1.1 kubectl=1.36.3-1.1
labkit node node02 -- apt-mark hold kubeadm kubelet kubectl
labkit node node02 -- systemctl restart kubelet
kubectl uncordon node02
labkit clock +10s
