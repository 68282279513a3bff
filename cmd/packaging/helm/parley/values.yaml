# See docs/operate/kubernetes.md. The objects have fixed names, so each pool needs its own namespace.
# A changed value reaches a running pod only when you replace the pod.

image:
  repository: example.invalid/parley # your copy of the image, which is in no public registry
  tag: "" # empty: the version of the chart
imagePullSecrets: [] # such as [{name: registry}]

# The pods parley-1, parley-2, … run the nodes n1, n2, …, whose files are in the secrets parley-n1, parley-n2, ….
# Before you change the number, run `parley pool add` or `parley pool remove`.
nodes: 3

# No two pods run on machines with the same value of this label. Empty, for a trial: pods may share a machine.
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

# The address that users open, such as https://chat.example.com. If set, the service also has the port 443.
publicUrl: ""

# The service "parley", for clients.
service:
  type: LoadBalancer
  annotations: {}
