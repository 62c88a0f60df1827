# The built-in images: those that tutorials and kubeadm use. Their sizes are approximate.
# `image` has the fields of an image in a lab file. `contents.rs` describes those of `contents`.

nginx:
  image:
    sizeBytes: 72000000
    uses: {cpu: 1m, memory: 6Mi}
    logs: [start worker processes]
    serves: [{port: 80}]
  contents:
    newest: [1, 29]
    programs: [nginx, nginx-debug, docker-entrypoint.sh, bash]
    site: {root: /usr/share/nginx/html, index: "<h1>Welcome to nginx!</h1>\n"}

httpd:
  image:
    sizeBytes: 58000000
    uses: {cpu: 1m, memory: 9Mi}
    logs: [resuming normal operations]
    serves: [{port: 80}]
  contents:
    newest: [2, 4]
    programs: [httpd, httpd-foreground, apachectl, bash]
    environment: {HTTPD_PREFIX: /usr/local/apache2}
    site: {root: /usr/local/apache2/htdocs, index: "<h1>It works!</h1>\n"}

redis:
  image:
    sizeBytes: 43000000
    uses: {cpu: 2m, memory: 7Mi}
    logs: [Ready to accept connections tcp]
  contents:
    newest: [8, 6]
    entrypoint: redis
    programs: [redis-server, redis-cli, docker-entrypoint.sh, bash]

postgres:
  image:
    sizeBytes: 155000000
    uses: {cpu: 3m, memory: 42Mi}
    logs: [database system is ready to accept connections]
  contents:
    newest: [18, 4]
    entrypoint: postgres
    programs: [postgres, psql, pg_isready, docker-entrypoint.sh, bash]
    environment: {LANG: en_US.utf8, PGDATA: /var/lib/postgresql/data}

mysql:
  image:
    sizeBytes: 230000000
    uses: {cpu: 6m, memory: 390Mi}
    logs: ["mysqld: ready for connections."]
  contents:
    newest: [9, 7]
    entrypoint: mysql
    programs: [mysqld, mysql, mysqladmin, docker-entrypoint.sh, bash]

# Shell images. `exits: {}` means that their containers exit at once without a command or a stdin.

busybox:
  image: {sizeBytes: 2160000, uses: {cpu: "0", memory: 1Mi}, exits: {}}
  contents: {newest: [1, 37], entrypoint: busybox, programs: [httpd]}

alpine:
  image: {sizeBytes: 3640000, uses: {cpu: "0", memory: 1Mi}, exits: {}}
  contents:
    newest: [3, 23]
    files: {/etc/os-release: "NAME=\"Alpine Linux\"\nID=alpine\n"}

debian:
  image: {sizeBytes: 48000000, uses: {cpu: "0", memory: 2Mi}, exits: {}}
  contents:
    newest: [13, 5]
    programs: [bash]
    files: {/etc/os-release: "NAME=\"Debian GNU/Linux\"\nID=debian\n"}

ubuntu:
  image: {sizeBytes: 29700000, uses: {cpu: "0", memory: 2Mi}, exits: {}}
  contents:
    newest: [26, 10]
    programs: [bash]
    files: {/etc/os-release: "NAME=\"Ubuntu\"\nID=ubuntu\nID_LIKE=debian\n"}

# Images from Kubernetes' documentation.

quay.io/crio/artifact:
  image: {sizeBytes: 1000, exits: {}}
  contents:
    files: {/dir/file: "1\n", /file: "2\n"}

registry.k8s.io/echoserver:
  image: {sizeBytes: 20000000, uses: {cpu: "0", memory: 4Mi}}
  contents: {entrypoint: echoserver}

registry.k8s.io/serve_hostname:
  image: {sizeBytes: 20000000, uses: {cpu: "0", memory: 4Mi}}
  contents: {entrypoint: serve_hostname}

# Images with kubectl. The first one also stands for unknown images whose name ends with `kubectl`.

registry.k8s.io/kubectl:
  image: {sizeBytes: 20000000, uses: {cpu: 1m, memory: 15Mi}}
  contents: {entrypoint: kubectl, programs: [bash], tools: [kubectl]}

bitnami/kubectl:
  image: {sizeBytes: 110000000, uses: {cpu: 1m, memory: 15Mi}}
  contents: {user: 1001, entrypoint: kubectl, programs: [bash], tools: [kubectl]}

alpine/k8s:
  image: {sizeBytes: 300000000, uses: {cpu: 1m, memory: 15Mi}, exits: {}}
  contents: {programs: [bash], tools: [kubectl]}

# The components of a cluster.

registry.k8s.io/pause:
  image: {sizeBytes: 320000, uses: {cpu: "0", memory: 1Mi}}
  contents: {programs: [pause]}

registry.k8s.io/coredns/coredns:
  image:
    sizeBytes: 22400000
    uses: {cpu: 2m, memory: 14Mi}
    runs: coreDns
    serves:
      - {port: 8080, paths: {/health: {body: OK}}}
      - {port: 8181, paths: {/ready: {body: OK}}}
  contents: {user: 65532, programs: [coredns]}

registry.k8s.io/metrics-server/metrics-server:
  image: {sizeBytes: 19500000, uses: {cpu: 4m, memory: 18Mi}, runs: metricsServer}
  contents: {user: 65534, programs: [metrics-server]}

labkit/ingress-controller:
  image: {sizeBytes: 105000000, uses: {cpu: 2m, memory: 90Mi}}
  contents: {user: 101, entrypoint: ingress-controller, programs: [ingress-controller]}

registry.k8s.io/etcd:
  image: {sizeBytes: 28000000, uses: {cpu: 20m, memory: 60Mi}}
  contents: {entrypoint: etcd, programs: [etcd], tools: [etcdctl, etcdutl]}

registry.k8s.io/kube-apiserver:
  image: {sizeBytes: 28000000, uses: {cpu: 50m, memory: 250Mi}}
  contents: {entrypoint: kube-apiserver, programs: [kube-apiserver]}

registry.k8s.io/kube-controller-manager:
  image: {sizeBytes: 28000000, uses: {cpu: 15m, memory: 60Mi}}
  contents: {entrypoint: kube-controller-manager, programs: [kube-controller-manager]}

registry.k8s.io/kube-scheduler:
  image: {sizeBytes: 28000000, uses: {cpu: 3m, memory: 25Mi}}
  contents: {entrypoint: kube-scheduler, programs: [kube-scheduler]}

registry.k8s.io/kube-proxy:
  image: {sizeBytes: 28000000, uses: {cpu: 1m, memory: 20Mi}}
  contents: {entrypoint: kube-proxy, programs: [kube-proxy]}
