# See docs/operate/kubernetes.md. The objects have fixed names, so each pool needs its own namespace.
# A changed value reaches a running pod only when you replace the pod.

image:
  repository: example.invalid/parley # your copy of the image, which is in no public registry
  tag: "" # TAG or TAG@sha256:DIGEST. Empty: the chart's appVersion
imagePullSecrets: [] # such as [{name: registry}]

# The pods parley-1, parley-2, … run the nodes n1, n2, …, whose files are in the secrets parley-n1, parley-n2, ….
# Before you change the number, run `parley pool add` or `parley pool remove`: a lower number stops a pod at once.
# With fewer than three nodes, nobody can post while a pod is down.
nodes: 3

# No two pods run on machines with the same value of this label. For a trial on one machine, set it to "".
spreadBy: kubernetes.io/hostname

resources:
  requests: {cpu: "1", memory: 2Gi}

# The data volume of each node. Kubernetes refuses to change these values after the installation.
storage:
  size: 100Gi
  className: "" # empty: the cluster's default

archive:
  claim: "" # your claim with ReadWriteMany. All pods mount it at /mnt/archive, and write as the user 65532

metrics:
  tokenSha256: "" # the SHA-256 of Prometheus's token. If set, each pod serves metrics on port 15015

# The address that users open, such as https://chat.example.com. If set, the service also listens on its port.
publicUrl: ""

# The service "parley", for clients.
service:
  type: LoadBalancer
  annotations: {}
