{{- /* What values.schema.json cannot check, or cannot explain. This file makes no object. */}}
{{- if regexFind "[:@][^/]*$" .Values.image.repository }}
  {{- fail "image.repository ends with a tag or a digest; move that to image.tag" }}
{{- end }}
{{- if not (regexFind "^[[:word:].-]+(@sha256:[0-9a-f]{64})?$" (or .Values.image.tag .Chart.AppVersion)) }}
  {{- fail "image.tag must be TAG or TAG@sha256:DIGEST, and TAG has only letters, digits, and _ . -" }}
{{- end }}
{{- /* Kubernetes stops all surplus pods at once, whatever the disruption budget says. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace "parley" }}
  {{- if gt (int .spec.replicas) (add1 (int $.Values.nodes)) }}
    {{- $advice := "keep the number, or lower it by one after each `parley pool remove`" }}
    {{- fail (printf "the pool has %v pods, but the value nodes is %v; %s" .spec.replicas $.Values.nodes $advice) }}
  {{- end }}
{{- end -}}
