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
    {{- if .Values.metrics.tokenSha256 }}
    - {name: metrics, port: 15015}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: parley # for clients
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  externalTrafficPolicy: Local # nodes see the addresses of clients, which their limits need
  {{- end }}
  selector: {app.kubernetes.io/name: parley}
  ports:
    - {name: sips, port: 15011}
    - {name: https, port: 15012}
    {{- if .Values.publicUrl }}
    - {name: public, port: 443, targetPort: 15012}
    {{- end }}
