apiVersion: v1
kind: Pod
metadata: {name: menu, labels: {app: menu}}
spec: {containers: [{name: web, image: "cafe/menu:1.0"}]}
---
apiVersion: v1
kind: Service
metadata: {name: menu}
spec:
  selector: {app: menu}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: v1
kind: Pod
metadata: {name: orders, labels: {app: orders}}
spec: {containers: [{name: web, image: "cafe/orders"}]}
---
apiVersion: v1
kind: Service
metadata: {name: orders}
spec:
  selector: {app: orders}
  ports: [{port: 80, targetPort: 8080}]
---
# The certificate is self-signed, for cafe.example, and valid until 2120. Its key protects nothing outside this lab.
apiVersion: v1
kind: Secret
metadata: {name: cafe-tls}
type: kubernetes.io/tls
data:
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJPVENCNEtBREFnRUNBZ0VCTUFvR0NDcUdTTTQ5QkFNQ01CY3hGVEFUQmdOVkJBTU1ER05oWm1VdVpYaGgKYlhCc1pUQWdGdzB5TURBeE1ERXdNREF3TURCYUdBOHlNVEl3TURFd01UQXdNREF3TUZvd0Z6RVZNQk1HQTFVRQpBd3dNWTJGbVpTNWxlR0Z0Y0d4bE1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRUtGTVQwSlZzCmVlRGUvc2lxSDlvTmdycTRDT0d2MnkyM3U4cUVwdDNqOXRpdVphalRGV1A5U3VoNk1HZDNPc2owNFVjY3VVbUYKY25Xc0UvQ3F6bDdSR2FNYk1Ca3dGd1lEVlIwUkJCQXdEb0lNWTJGbVpTNWxlR0Z0Y0d4bE1Bb0dDQ3FHU000OQpCQU1DQTBnQU1FVUNJRFg2SDRucWpNaVVRZUV2WnBYRTBnYUZhcGU5TnkvMFFDRE93UVdTQWxxTkFpRUFwK1ZPCnMwbU9mc1ZCS21NU0JoaWxsVmVZc2ZybjFaenJ3cHJnWlpicEhzcz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzNkTnpPZHphcU5hamVONjAKOTR2Y3JGejBFeWRPUkt6TzBtVnExNkpQSmFPaFJBTkNBQVFvVXhQUWxXeDU0TjcreUtvZjJnMkN1cmdJNGEvYgpMYmU3eW9TbTNlUDIySzVscU5NVlkvMUs2SG93WjNjNnlQVGhSeHk1U1lWeWRhd1Q4S3JPWHRFWgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cafe
  annotations: {nginx.ingress.kubernetes.io/rewrite-target: /$1}
spec:
  ingressClassName: nginx
  tls: [{hosts: [cafe.example], secretName: cafe-tls}]
  rules:
    - host: cafe.example
      http:
        paths:
          - {path: "/orders/?(.*)", pathType: ImplementationSpecific, backend: {service: {name: orders, port: {number: 80}}}}
          - {path: "/(.*)", pathType: ImplementationSpecific, backend: {service: {name: menu, port: {number: 80}}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: curl}
data:
  old: |
    silent
    show-error
    cacert = /trust/tls.crt
    connect-to = "::ingress-nginx-controller.ingress-nginx:"
  new: |
    silent
    show-error
    cacert = /trust/tls.crt
    connect-to = "::cafe-nginx:"
---
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  containers:
    - name: client
      image: curlimages/curl
      command: [sleep, infinity]
      workingDir: /curl
      volumeMounts: [{name: trust, mountPath: /trust}, {name: curl, mountPath: /curl}]
  volumes:
    - {name: trust, secret: {secretName: cafe-tls, items: [{key: tls.crt, path: tls.crt}]}}
    - {name: curl, configMap: {name: curl}}
