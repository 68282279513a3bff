apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: parley
spec:
  serviceName: parley-nodes
  replicas: {{ .Values.nodes }}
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
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      {{- with .Values.spreadBy }}
      affinity:
        podAntiAffinity: # a pod waits rather than share a machine, whose loss would cost two votes
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ toJson . }}
              labelSelector:
                matchLabels: {app.kubernetes.io/name: parley}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: parley
          image: {{ printf "%s:%s" .Values.image.repository (or .Values.image.tag .Chart.AppVersion) | toJson }}
          args: [serve]
          env:
            - name: INDEX
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - {name: PARLEY_CONFIG, value: /etc/parley/n$(INDEX)/parley.yaml} # also for `kubectl exec`
            - {name: PARLEY_DATA, value: /var/lib/parley/data}
            {{- with .Values.publicUrl }}
            - {name: PARLEY_PUBLIC_URL, value: {{ toJson . }}}
            {{- end }}
            {{- with .Values.metrics.tokenSha256 }}
            - {name: PARLEY_LISTEN_METRICS, value: ":15015"}
            - {name: PARLEY_METRICS_TOKEN_SHA256, value: {{ toJson . }}}
            {{- end }}
          ports:
            - {name: sips, containerPort: 15011}
            - {name: https, containerPort: 15012}
            - {name: peer, containerPort: 15013}
            {{- if .Values.metrics.tokenSha256 }}
            - {name: metrics, containerPort: 15015}
            {{- end }}
          # No liveness probe: a start may read the whole log, and a node whose disk or Raft hangs ends by itself.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: 15012, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 4
          resources: {{ toJson .Values.resources }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/parley}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.archive.claim }}
            - {name: archive, mountPath: /mnt/archive}
            {{- end }}
            {{- range until (int .Values.nodes) }}
            - {name: n{{ add1 . }}, mountPath: /etc/parley/n{{ add1 . }}, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with .Values.archive.claim }}
        - {name: archive, persistentVolumeClaim: {claimName: {{ toJson . }}}}
        {{- end }}
        # 288 is 0440. parley refuses any other mode that lets a group read a key.
        {{- range until (int .Values.nodes) }}
        - {name: n{{ add1 . }}, secret: {secretName: parley-n{{ add1 . }}, defaultMode: 288}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ toJson . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
