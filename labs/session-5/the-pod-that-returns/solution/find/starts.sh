# Each shop container counts as one start.
labkit node worker1 -- 'crictl ps -a | grep -c shop'
