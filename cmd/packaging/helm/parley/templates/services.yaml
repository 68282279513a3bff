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
    {{- with .Values.publicUrl }}
    {{- $port := or (regexFind ":[0-9]+/?$" . | regexFind "[0-9]+") "443" }}
    {{- if ne $port "15012" }}
    - {name: public, port: {{ $port }}, targetPort: 15012}
    {{- end }}
    {{- end }}
