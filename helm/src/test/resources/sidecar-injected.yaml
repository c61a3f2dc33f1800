---
# Source: topoxy/templates/mutatingadmissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.2.0
    app.kubernetes.io/name: topoxy
    app.kubernetes.io/instance: topoxy
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  failurePolicy: Fail
  reinvocationPolicy: IfNeeded
  matchConstraints:
    matchPolicy: Equivalent
    objectSelector:
      matchLabels:
        topoxy.dev/inject: "true"
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
  matchConditions:
    - name: has-no-sidecar-yet
      expression: >-
        !has(object.spec.initContainers) || !object.spec.initContainers.exists(c, c.name == "topoxy")
  mutations:
    # Added as the first init container, so that the others can use it.
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          (has(object.spec.initContainers)
            ? []
            : [JSONPatch{op: "add", path: "/spec/initContainers", value: []}])
          + [JSONPatch{op: "add", path: "/spec/initContainers/0", value:
            Object.spec.initContainers{command: ["java", "-XX:NewSize=2m", "-XX:ActiveProcessorCount=2", "-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0", "@topoxy"], env: [Object.spec.initContainers.env{name: "TOPOXY_CONFIG", value: "admin:\n  applications: own\n  listen: 0.0.0.0:9190\n  open: metrics\n  token: $${TOPOXY_ADMIN_TOKEN}\nclusters:\n- bootstrap.servers: kafka-bootstrap.kafka:9093\n  listen: 127.0.0.1:19092\n  name: main\n  topology.description:\n    group.streams.topology.description.class: kafka\n    plugin.config:\n      client.sasl.jaas.config: org.apache.kafka.common.security.scram.ScramLoginModule\n        required username=\"topoxy-sidecar\" password=\"$${TOPOXY_STORE_PASSWORD}\";\n      client.sasl.mechanism: SCRAM-SHA-512\n      client.security.protocol: SASL_SSL\n      client.ssl.truststore.location: /etc/topoxy/upstream-ca/ca.crt\n      client.ssl.truststore.type: PEM\n  upstream:\n    tls:\n      ssl.endpoint.identification.algorithm: https\n      ssl.truststore.location: /etc/topoxy/upstream-ca/ca.crt\nmode: sidecar\nshutdown.deadline.ms: 20000\nshutdown.delay.ms: 0\n"}, Object.spec.initContainers.env{name: "TOPOXY_ADMIN_TOKEN", valueFrom: Object.spec.initContainers.env.valueFrom{secretKeyRef: Object.spec.initContainers.env.valueFrom.secretKeyRef{key: "token", name: "topoxy-token"}}}, Object.spec.initContainers.env{name: "TOPOXY_LOG_LEVEL", value: "INFO"}, Object.spec.initContainers.env{name: "TOPOXY_LOG_FORMAT", value: "text"}, Object.spec.initContainers.env{name: "TOPOXY_STORE_PASSWORD", valueFrom: Object.spec.initContainers.env.valueFrom{secretKeyRef: Object.spec.initContainers.env.valueFrom.secretKeyRef{key: "password", name: "topoxy-store-user"}}}], image: "localhost/topoxy:0.2.0", imagePullPolicy: "IfNotPresent", livenessProbe: Object.spec.initContainers.livenessProbe{failureThreshold: 6, httpGet: Object.spec.initContainers.livenessProbe.httpGet{path: "/livez", port: 9190}, periodSeconds: 10, timeoutSeconds: 5}, name: "topoxy", ports: [Object.spec.initContainers.ports{containerPort: 9190, name: "topoxy-admin"}], resources: Object.spec.initContainers.resources{limits: {"memory": "512Mi"}, requests: {"cpu": "50m", "memory": "160Mi"}}, restartPolicy: "Always", securityContext: Object.spec.initContainers.securityContext{allowPrivilegeEscalation: false, capabilities: Object.spec.initContainers.securityContext.capabilities{drop: ["ALL"]}, readOnlyRootFilesystem: true, runAsGroup: 65532, runAsNonRoot: true, runAsUser: 65532, seccompProfile: Object.spec.initContainers.securityContext.seccompProfile{type: "RuntimeDefault"}}, startupProbe: Object.spec.initContainers.startupProbe{failureThreshold: 60, httpGet: Object.spec.initContainers.startupProbe.httpGet{path: "/startupz", port: 9190}, periodSeconds: 1, timeoutSeconds: 2}, volumeMounts: [Object.spec.initContainers.volumeMounts{mountPath: "/etc/topoxy/upstream-ca", name: "topoxy-upstream-ca", readOnly: true}]}
          }]
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          (has(object.spec.volumes) ? [] : [JSONPatch{op: "add", path: "/spec/volumes", value: []}])
          + [JSONPatch{op: "add", path: "/spec/volumes/-", value:
            Object.spec.volumes{name: "topoxy-upstream-ca", secret: Object.spec.volumes.secret{defaultMode: 292, secretName: "kafka-ca"}}
          }]
---
# Source: topoxy/templates/mutatingadmissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.2.0
    app.kubernetes.io/name: topoxy
    app.kubernetes.io/instance: topoxy
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  policyName: topoxy.streams.topoxy.dev
