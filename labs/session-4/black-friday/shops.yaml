# The shops. A controller that has just started queues them in order of name.
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-01, labels: {app: shop-01}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-01}}
  template: {metadata: {labels: {app: shop-01}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-02, labels: {app: shop-02}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-02}}
  template: {metadata: {labels: {app: shop-02}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-03, labels: {app: shop-03}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-03}}
  template: {metadata: {labels: {app: shop-03}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-04, labels: {app: shop-04}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-04}}
  template: {metadata: {labels: {app: shop-04}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-05, labels: {app: shop-05}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-05}}
  template: {metadata: {labels: {app: shop-05}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-06, labels: {app: shop-06}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-06}}
  template: {metadata: {labels: {app: shop-06}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-07, labels: {app: shop-07}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-07}}
  template: {metadata: {labels: {app: shop-07}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-08, labels: {app: shop-08}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-08}}
  template: {metadata: {labels: {app: shop-08}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-09, labels: {app: shop-09}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-09}}
  template: {metadata: {labels: {app: shop-09}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-10, labels: {app: shop-10}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-10}}
  template: {metadata: {labels: {app: shop-10}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-11, labels: {app: shop-11}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-11}}
  template: {metadata: {labels: {app: shop-11}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-12, labels: {app: shop-12}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-12}}
  template: {metadata: {labels: {app: shop-12}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-13, labels: {app: shop-13}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-13}}
  template: {metadata: {labels: {app: shop-13}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-14, labels: {app: shop-14}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-14}}
  template: {metadata: {labels: {app: shop-14}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-15, labels: {app: shop-15}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-15}}
  template: {metadata: {labels: {app: shop-15}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-16, labels: {app: shop-16}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-16}}
  template: {metadata: {labels: {app: shop-16}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-17, labels: {app: shop-17}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-17}}
  template: {metadata: {labels: {app: shop-17}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-18, labels: {app: shop-18}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-18}}
  template: {metadata: {labels: {app: shop-18}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-19, labels: {app: shop-19}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-19}}
  template: {metadata: {labels: {app: shop-19}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-20, labels: {app: shop-20}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-20}}
  template: {metadata: {labels: {app: shop-20}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-21, labels: {app: shop-21}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-21}}
  template: {metadata: {labels: {app: shop-21}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-22, labels: {app: shop-22}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-22}}
  template: {metadata: {labels: {app: shop-22}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-23, labels: {app: shop-23}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-23}}
  template: {metadata: {labels: {app: shop-23}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-24, labels: {app: shop-24}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-24}}
  template: {metadata: {labels: {app: shop-24}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-25, labels: {app: shop-25}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-25}}
  template: {metadata: {labels: {app: shop-25}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-26, labels: {app: shop-26}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-26}}
  template: {metadata: {labels: {app: shop-26}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-27, labels: {app: shop-27}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-27}}
  template: {metadata: {labels: {app: shop-27}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-28, labels: {app: shop-28}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-28}}
  template: {metadata: {labels: {app: shop-28}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-29, labels: {app: shop-29}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-29}}
  template: {metadata: {labels: {app: shop-29}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-30, labels: {app: shop-30}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-30}}
  template: {metadata: {labels: {app: shop-30}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-31, labels: {app: shop-31}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-31}}
  template: {metadata: {labels: {app: shop-31}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-32, labels: {app: shop-32}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-32}}
  template: {metadata: {labels: {app: shop-32}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-33, labels: {app: shop-33}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-33}}
  template: {metadata: {labels: {app: shop-33}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-34, labels: {app: shop-34}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-34}}
  template: {metadata: {labels: {app: shop-34}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-35, labels: {app: shop-35}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-35}}
  template: {metadata: {labels: {app: shop-35}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-36, labels: {app: shop-36}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-36}}
  template: {metadata: {labels: {app: shop-36}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-37, labels: {app: shop-37}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-37}}
  template: {metadata: {labels: {app: shop-37}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-38, labels: {app: shop-38}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-38}}
  template: {metadata: {labels: {app: shop-38}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-39, labels: {app: shop-39}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-39}}
  template: {metadata: {labels: {app: shop-39}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop-40, labels: {app: shop-40}}
spec:
  replicas: 1
  selector: {matchLabels: {app: shop-40}}
  template: {metadata: {labels: {app: shop-40}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: toys, labels: {app: toys}}
spec:
  replicas: 1
  selector: {matchLabels: {app: toys}}
  template: {metadata: {labels: {app: toys}}, spec: {containers: [{name: nginx, image: "nginx:1.27"}]}}
