{{- /*
Fits the sidecar into each LimitRange of its namespace. Its memory limit is not lowered below 256Mi, the minimum in
docs/operations.md, so Kubernetes refuses a pod in which it could be killed. Amounts are millicores or bytes, and 0 if not set.
*/}}
{{- if and (eq .Values.mode "sidecar") .Values.injection.enabled }}
{{- $policy := dict "root" . "kind" "MutatingAdmissionPolicy" "prefix" "limit-ranges" }}
{{ include "topoxy.policy" $policy }}
spec:
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  paramKind: {apiVersion: v1, kind: LimitRange}
  matchConstraints:
    {{- include "topoxy.policy.labeledPods" . | nindent 4 }}
  variables:
    {{- include "topoxy.policy.sidecarVariables" . | nindent 4 }}
    - name: resources
      expression: object.spec.initContainers[variables.index].resources
    - name: ranges
      expression: params.spec.limits.filter(range, range.type == "Container")
    {{- range $name := list "cpu" "memory" }}
    {{- $v := print "variables." $name }}
    {{- range $variable, $source := dict "Request" "resources.?requests" "Limit" "resources.?limits" "Min" "ranges[0].?min" "Max" "ranges[0].?max" }}
    - name: {{ $name }}{{ $variable }}
      expression: {{ list $name (printf "variables.%s.?%s.orValue(\"0\")" $source $name) | include "topoxy.cel.amount" }}
    {{- end }}
    - name: {{ $name }}Ratio
      expression: quantity(variables.ranges[0].?maxLimitRequestRatio.?{{ $name }}.orValue("1E")).asApproximateFloat()
    - name: {{ $name }}FittedLimit
      expression: >-
        {{ $v }}Limit == 0 ? 0
        : {{ $v }}Max > 0 && {{ $v }}Limit > {{ $v }}Max
          ? [{{ $v }}Max, {{ eq $name "memory" | ternary "[variables.memoryLimit, 256 * 1024 * 1024].min()" "0" }}].max()
        : [{{ $v }}Limit, {{ $v }}Min].max()
    - name: {{ $name }}FittedRequest
      expression: >-
        [{{ $v }}Limit == 0 ? {{ $v }}Request : [{{ $v }}Request, {{ $v }}FittedLimit].min(),
         {{ $v }}Min,
         int(double({{ $v }}FittedLimit) / {{ $v }}Ratio + 0.999)].max()
    {{- end }}
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          variables.index < 0 || size(variables.ranges) == 0 ? [] : []
          {{- range $name := list "cpu" "memory" }}
          {{- range $kind, $suffix := dict "requests" "Request" "limits" "Limit" }}
          {{- $fitted := printf "variables.%sFitted%s" $name $suffix }}
          + ({{ $fitted }} == variables.{{ $name }}{{ $suffix }} ? [] : [JSONPatch{
            op: "add", path: variables.path + "/resources/{{ $kind }}/{{ $name }}",
            value: {{ list $name $fitted | include "topoxy.cel.quantity" }}}])
          {{- end }}
          {{- end }}
---
{{ include "topoxy.policy.binding" $policy }}
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
{{- end }}
