{{/*
The CPU and memory of an injected sidecar. They start from the value "resources", and follow the pod:

- The pod's annotations, such as topoxy.dev/cpu-limit, come first.
- If the pod is limited, so is the sidecar, because a quota may require that of every container.
- If the pod is Guaranteed, the sidecar requests its limit, so that the pod stays Guaranteed.
- Pod-level resources grow by those of the sidecar, so that the application keeps its share.

For example, in a Guaranteed pod the defaults become requests and limits of 500m and 512Mi. A variable that holds a
quantity is a list, whose first element counts. An empty list means that the quantity is not set.
*/}}

{{- define "topoxy.sizing.variables" -}}
{{- $resources := include "topoxy.resources" . | fromYaml -}}
- name: containerResources
  expression: >-
    (object.spec.containers + object.spec.?initContainers.orValue([]))
      .filter(c, c.name != {{ .Values.sidecar.name | toJson }}).map(c, c.?resources.orValue({}))
- name: podResources
  expression: object.spec.?resources.orValue({})
- name: isGuaranteed
  expression: >-
    (size(variables.podResources) > 0 ? dyn([variables.podResources]) : dyn(variables.containerResources)).all(r,
      ["cpu", "memory"].all(name, r.?limits[?name].hasValue()
        && quantity(r.limits[name]).compareTo(quantity(r.?requests[?name].orValue(r.limits[name]))) == 0))
{{- range $name, $fallback := dict "cpu" "500m" "memory" "512Mi" }}
{{- $v := print "variables." $name }}
{{- range list "Request" "Limit" }}
- name: {{ $name }}Annotated{{ . }}
  expression: >-
    [string(object.metadata.?annotations[?"topoxy.dev/{{ $name }}-{{ lower . }}"].orValue(""))].filter(q, isQuantity(q))
{{- end }}
- name: {{ $name }}WantedRequest
  expression: {{ $v }}AnnotatedRequest + {{ get ($resources.requests | default dict) $name | list | compact | toStrings | toJson }}
- name: {{ $name }}IsLimited
  expression: >-
    variables.podResources.?limits.?{{ $name }}.hasValue()
    || variables.containerResources.all(r, r.?limits.?{{ $name }}.hasValue())
- name: {{ $name }}Limit
  expression: >-
    {{ $v }}AnnotatedLimit
    + (variables.isGuaranteed ? {{ $v }}AnnotatedRequest : [])
    + ({{ get ($resources.limits | default dict) $name | list | compact | toStrings | toJson }} + ({{ $v }}IsLimited ? [{{ toJson $fallback }}] : [])).map(limit,
      size({{ $v }}WantedRequest) > 0 && quantity({{ $v }}WantedRequest[0]).isGreaterThan(quantity(limit))
        ? {{ $v }}WantedRequest[0] : limit)
- name: {{ $name }}Request
  expression: >-
    (variables.isGuaranteed ? {{ $v }}AnnotatedRequest : {{ $v }}WantedRequest).map(request,
      size({{ $v }}Limit) > 0 && quantity(request).isGreaterThan(quantity({{ $v }}Limit[0])) ? {{ $v }}Limit[0] : request)
    + {{ $v }}Limit
{{- end }}
{{- end }}

{{/* The patches for a pod whose first init container is the sidecar. */}}
{{- define "topoxy.sizing.patches" -}}
["requests", "limits"].filter(kind, !(kind in object.spec.initContainers[0].resources))
  .map(kind, JSONPatch{op: "add", path: "/spec/initContainers/0/resources/" + kind, value: {}})
{{- range $name := list "cpu" "memory" }}
{{- range $kind, $suffix := dict "requests" "Request" "limits" "Limit" }}
{{- $ofSidecar := printf "variables.%s%s" $name $suffix }}
{{- $ofPod := printf "variables.podResources.%s.%s" $kind $name }}
{{- $sum := printf "%s + %s" (list $name $ofPod | include "topoxy.cel.amount") (list $name (print $ofSidecar "[0]") | include "topoxy.cel.amount") }}
+ (size({{ $ofSidecar }}) == 0 ? [] :
  [JSONPatch{op: "add", path: "/spec/initContainers/0/resources/{{ $kind }}/{{ $name }}", value: {{ $ofSidecar }}[0]}]
  + (!variables.podResources.?{{ $kind }}.?{{ $name }}.hasValue() ? [] : [JSONPatch{op: "add", path: "/spec/resources/{{ $kind }}/{{ $name }}", value:
    {{ list $name $sum | include "topoxy.cel.quantity" }}}]))
{{- end }}
{{- end }}
{{- end }}
