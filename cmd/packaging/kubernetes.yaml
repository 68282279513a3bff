# A pool of three nodes, for Kubernetes 1.31 or later; see docs/operate/kubernetes.md.
# "make update" generates this file from the Helm chart. In your copy, set "image" below, and run:
#
#   parley pool init --dir pool --domain example.com --name chat.example.com --same-ports \
#     --host n1=parley-1.parley-nodes --host n2=parley-2.parley-nodes --host n3=parley-3.parley-nodes
#   for n in n1 n2 n3; do kubectl create secret generic parley-$n --from-file=pool/$n; done
#   kubectl apply -f kubernetes.yaml
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: parley
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: parley}
---
apiVersion: v1
kind: Service
metadata:
  name: parley-nodes # gives each node its name
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node is ready only after it has reached the others
  selector: {app.kubernetes.io/name: parley}
  ports:
    - {name: peer, port: 15013}
---
apiVersion: v1
kind: Service
metadata:
  name: parley # for clients
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # nodes see the addresses of clients, which their limits need
  selector: {app.kubernetes.io/name: parley}
  ports:
    - {name: sips, port: 15011}
    - {name: https, port: 15012}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: parley
spec:
  serviceName: parley-nodes
  replicas: 3
  ordinals: {start: 1}
  podManagementPolicy: Parallel # the first node does not get ready alone
  # Kubernetes' own rollout would replace a pod while another is down. Evict the pods, as docs/operate/kubernetes.md
  # shows: evictions keep to the disruption budget.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app.kubernetes.io/name: parley}
  template:
    metadata:
      labels: {app.kubernetes.io/name: parley}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity: # a pod waits rather than share a machine, whose loss would cost two votes
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: "kubernetes.io/hostname"
              labelSelector:
                matchLabels: {app.kubernetes.io/name: parley}
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: parley
          image: "example.invalid/parley:0.8.0"
          args: [serve]
          env:
            - name: INDEX
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - {name: PARLEY_CONFIG, value: /etc/parley/n$(INDEX)/parley.yaml} # also for `kubectl exec`
            - {name: PARLEY_DATA, value: /var/lib/parley/data}
          ports:
            - {name: sips, containerPort: 15011}
            - {name: https, containerPort: 15012}
            - {name: peer, containerPort: 15013}
          # No liveness probe: a start may read the whole log, and a node whose disk or Raft hangs ends by itself.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: 15012, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 4
          resources: {"requests":{"cpu":"1","memory":"2Gi"}}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/parley}
            - {name: tmp, mountPath: /tmp}
            - {name: n1, mountPath: /etc/parley/n1, readOnly: true}
            - {name: n2, mountPath: /etc/parley/n2, readOnly: true}
            - {name: n3, mountPath: /etc/parley/n3, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        # 288 is 0440. parley refuses any other mode that lets a group read a key.
        - {name: n1, secret: {secretName: parley-n1, defaultMode: 288}}
        - {name: n2, secret: {secretName: parley-n2, defaultMode: 288}}
        - {name: n3, secret: {secretName: parley-n3, defaultMode: 288}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
