---
# Source: topoxy/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: topoxy
  namespace: "streams"
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
automountServiceAccountToken: false
---
# Source: topoxy/templates/viewer.yaml
apiVersion: v1
kind: Service
metadata:
  name: topoxy-viewer
  namespace: "streams"
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: viewer
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
    topoxy.dev/service: admin
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: viewer
  ports:
    - name: admin
      port: 9190
      targetPort: admin
---
# Source: topoxy/templates/viewer.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: topoxy-viewer
  namespace: "streams"
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: viewer
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "topoxy"
      app.kubernetes.io/instance: "topoxy"
      app.kubernetes.io/component: viewer
  template:
    metadata:
      labels:
        helm.sh/chart: topoxy-0.10.0
        app.kubernetes.io/name: "topoxy"
        app.kubernetes.io/instance: "topoxy"
        app.kubernetes.io/component: viewer
        app.kubernetes.io/version: "0.10.0"
        app.kubernetes.io/part-of: topoxy
        app.kubernetes.io/managed-by: Helm
    spec:
      serviceAccountName: topoxy
      automountServiceAccountToken: false
      enableServiceLinks: false
      containers:
        - name: topoxy
          image: localhost/topoxy:0.10.0
          imagePullPolicy: IfNotPresent
          command:
            - java
            - "@topoxy"
          env:
            - name: TOPOXY_CONFIG
              value: |
                admin:
                  listen: 0.0.0.0:9190
                  open: metrics
                  token: $${TOPOXY_ADMIN_TOKEN}
                clusters:
                - name: main
                  topology.description:
                    group.streams.topology.description.class: kafka
                  upstream:
                    client.login: own
                    command.config: /etc/topoxy/command-config/client.properties
                mode: viewer
                shutdown.deadline.ms: 20000
                shutdown.delay.ms: 10000
            - name: TOPOXY_ADMIN_TOKEN
              valueFrom:
                secretKeyRef:
                  name: topoxy-viewer-token
                  key: token
            - name: TOPOXY_LOG_LEVEL
              value: INFO
            - name: TOPOXY_LOG_FORMAT
              value: text
            - name: TOPOXY_WEBHOOK_URL
              valueFrom:
                secretKeyRef:
                  name: topoxy-webhook
                  key: "url"
          ports:
            - name: admin
              containerPort: 9190
          startupProbe:
            httpGet:
              path: /startupz
              port: admin
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 100m
              memory: 256Mi
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: topoxy-command-config
              mountPath: /etc/topoxy/command-config
              readOnly: true
      volumes:
        - name: topoxy-command-config
          secret:
            secretName: topoxy-viewer-kafka
            # 0444
            defaultMode: 292
---
# Source: topoxy/templates/mutatingadmissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
    topoxy.dev/sidecar: "af0d1303a2"
spec:
  failurePolicy: Fail
  reinvocationPolicy: IfNeeded
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels:
        "topoxy.dev/inject": "true"
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: "*"
  matchConditions:
    - name: has-no-sidecar-yet
      expression: >-
        !has(object.spec.initContainers) || !object.spec.initContainers.exists(c, c.name == "topoxy")
    - name: has-no-classic-sidecar
      expression: >-
        !object.spec.containers.exists(c, c.name == "topoxy")
  variables:
    - name: secret
      expression: string(object.metadata.?annotations[?"topoxy.dev/client-credentials"].orValue(""))
    - name: containerResources
      expression: >-
        (object.spec.containers + object.spec.?initContainers.orValue([]))
          .filter(c, c.name != "topoxy").map(c, c.?resources.orValue({}))
    - name: podResources
      expression: object.spec.?resources.orValue({})
    - name: isGuaranteed
      expression: >-
        (size(variables.podResources) > 0 ? dyn([variables.podResources]) : dyn(variables.containerResources)).all(r,
          ["cpu", "memory"].all(name, r.?limits[?name].hasValue()
            && quantity(r.limits[name]).compareTo(quantity(r.?requests[?name].orValue(r.limits[name]))) == 0))
    - name: cpuAnnotatedRequest
      expression: >-
        [string(object.metadata.?annotations[?"topoxy.dev/cpu-request"].orValue(""))].filter(q, isQuantity(q))
    - name: cpuAnnotatedLimit
      expression: >-
        [string(object.metadata.?annotations[?"topoxy.dev/cpu-limit"].orValue(""))].filter(q, isQuantity(q))
    - name: cpuWantedRequest
      expression: variables.cpuAnnotatedRequest + ["50m"]
    - name: cpuIsLimited
      expression: >-
        variables.podResources.?limits.?cpu.hasValue()
        || variables.containerResources.all(r, r.?limits.?cpu.hasValue())
    - name: cpuLimit
      expression: >-
        variables.cpuAnnotatedLimit
        + (variables.isGuaranteed ? variables.cpuAnnotatedRequest : [])
        + ([] + (variables.cpuIsLimited ? ["500m"] : [])).map(limit,
          size(variables.cpuWantedRequest) > 0 && quantity(variables.cpuWantedRequest[0]).isGreaterThan(quantity(limit))
            ? variables.cpuWantedRequest[0] : limit)
    - name: cpuRequest
      expression: >-
        (variables.isGuaranteed ? variables.cpuAnnotatedRequest : variables.cpuWantedRequest).map(request,
          size(variables.cpuLimit) > 0 && quantity(request).isGreaterThan(quantity(variables.cpuLimit[0])) ? variables.cpuLimit[0] : request)
        + variables.cpuLimit
    - name: memoryAnnotatedRequest
      expression: >-
        [string(object.metadata.?annotations[?"topoxy.dev/memory-request"].orValue(""))].filter(q, isQuantity(q))
    - name: memoryAnnotatedLimit
      expression: >-
        [string(object.metadata.?annotations[?"topoxy.dev/memory-limit"].orValue(""))].filter(q, isQuantity(q))
    - name: memoryWantedRequest
      expression: variables.memoryAnnotatedRequest + ["160Mi"]
    - name: memoryIsLimited
      expression: >-
        variables.podResources.?limits.?memory.hasValue()
        || variables.containerResources.all(r, r.?limits.?memory.hasValue())
    - name: memoryLimit
      expression: >-
        variables.memoryAnnotatedLimit
        + (variables.isGuaranteed ? variables.memoryAnnotatedRequest : [])
        + (["512Mi"] + (variables.memoryIsLimited ? ["512Mi"] : [])).map(limit,
          size(variables.memoryWantedRequest) > 0 && quantity(variables.memoryWantedRequest[0]).isGreaterThan(quantity(limit))
            ? variables.memoryWantedRequest[0] : limit)
    - name: memoryRequest
      expression: >-
        (variables.isGuaranteed ? variables.memoryAnnotatedRequest : variables.memoryWantedRequest).map(request,
          size(variables.memoryLimit) > 0 && quantity(request).isGreaterThan(quantity(variables.memoryLimit[0])) ? variables.memoryLimit[0] : request)
        + variables.memoryLimit
    # The index of the application's container, or -1 if the annotation names none.
    - name: application
      expression: >-
        object.spec.containers.map(c, string(c.name)).indexOf(string(
          object.metadata.?annotations[?"topoxy.dev/container"]
            .or(object.metadata.?annotations[?"kubectl.kubernetes.io/default-container"])
            .orValue(object.spec.containers[0].name)))
    - name: path
      expression: '"/spec/containers/" + string(variables.application) + "/env"'
    - name: names
      expression: object.spec.containers[variables.application].?env.orValue([]).map(e, string(e.name))
  mutations:
    # Added as the first init container, so that the others can use it.
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          (has(object.spec.initContainers)
            ? []
            : [JSONPatch{op: "add", path: "/spec/initContainers", value: []}])
          + (variables.secret == ""
            ? [JSONPatch{op: "add", path: "/spec/initContainers/0", value: {"command": dyn([dyn("java"), dyn("@lib/options/sidecar"), dyn("@topoxy")]), "env": dyn([dyn({"name": dyn("TOPOXY_CONFIG"), "value": dyn("admin:\n  listen: 0.0.0.0:9190\n  open: metrics\n  token: $${TOPOXY_ADMIN_TOKEN}\nclusters:\n- listen: 127.0.0.1:19092\n  name: main\n  topology.description:\n    group.streams.topology.description.class: kafka\n  upstream:\n    client.login: own\n    command.config: /etc/topoxy/command-config/client.properties\nmode: sidecar\nshutdown.deadline.ms: 20000\nshutdown.delay.ms: 0\n")}), dyn({"name": dyn("TOPOXY_ADMIN_TOKEN"), "valueFrom": dyn({"secretKeyRef": dyn({"key": dyn("token"), "name": dyn("topoxy-token")})})}), dyn({"name": dyn("TOPOXY_LOG_LEVEL"), "value": dyn("INFO")}), dyn({"name": dyn("TOPOXY_LOG_FORMAT"), "value": dyn("text")})]), "image": dyn("localhost/topoxy:0.10.0"), "imagePullPolicy": dyn("IfNotPresent"), "livenessProbe": dyn({"failureThreshold": dyn(6), "httpGet": dyn({"path": dyn("/livez"), "port": dyn(9190)}), "periodSeconds": dyn(10), "timeoutSeconds": dyn(5)}), "name": dyn("topoxy"), "ports": dyn([dyn({"containerPort": dyn(9190), "name": dyn("topoxy-admin")})]), "resources": dyn({"limits": dyn({"memory": dyn("512Mi")}), "requests": dyn({"cpu": dyn("50m"), "memory": dyn("160Mi")})}), "restartPolicy": dyn("Always"), "securityContext": dyn({"allowPrivilegeEscalation": dyn(false), "capabilities": dyn({"drop": dyn([dyn("ALL")])}), "readOnlyRootFilesystem": dyn(true), "runAsGroup": dyn(65532), "runAsNonRoot": dyn(true), "runAsUser": dyn(65532), "seccompProfile": dyn({"type": dyn("RuntimeDefault")})}), "startupProbe": dyn({"failureThreshold": dyn(300), "httpGet": dyn({"path": dyn("/startupz"), "port": dyn(9190)}), "periodSeconds": dyn(1), "timeoutSeconds": dyn(2)}), "terminationMessagePolicy": dyn("FallbackToLogsOnError"), "volumeMounts": dyn([dyn({"mountPath": dyn("/etc/topoxy/command-config"), "name": dyn("topoxy-command-config"), "readOnly": dyn(true)})])}}]
            : [JSONPatch{op: "add", path: "/spec/initContainers/0", value: {"command": dyn([dyn("java"), dyn("@lib/options/sidecar"), dyn("@topoxy")]), "env": dyn([dyn({"name": dyn("TOPOXY_CONFIG"), "value": dyn("admin:\n  listen: 0.0.0.0:9190\n  open: metrics\n  token: $${TOPOXY_ADMIN_TOKEN}\nclusters:\n- listen: 127.0.0.1:19092\n  name: main\n  topology.description:\n    group.streams.topology.description.class: kafka\n  upstream:\n    client.credentials.file: /etc/topoxy/client-credentials/client.properties\n    client.login: own\n    command.config: /etc/topoxy/command-config/client.properties\nmode: sidecar\nshutdown.deadline.ms: 20000\nshutdown.delay.ms: 0\n")}), dyn({"name": dyn("TOPOXY_ADMIN_TOKEN"), "valueFrom": dyn({"secretKeyRef": dyn({"key": dyn("token"), "name": dyn("topoxy-token")})})}), dyn({"name": dyn("TOPOXY_LOG_LEVEL"), "value": dyn("INFO")}), dyn({"name": dyn("TOPOXY_LOG_FORMAT"), "value": dyn("text")})]), "image": dyn("localhost/topoxy:0.10.0"), "imagePullPolicy": dyn("IfNotPresent"), "livenessProbe": dyn({"failureThreshold": dyn(6), "httpGet": dyn({"path": dyn("/livez"), "port": dyn(9190)}), "periodSeconds": dyn(10), "timeoutSeconds": dyn(5)}), "name": dyn("topoxy"), "ports": dyn([dyn({"containerPort": dyn(9190), "name": dyn("topoxy-admin")})]), "resources": dyn({"limits": dyn({"memory": dyn("512Mi")}), "requests": dyn({"cpu": dyn("50m"), "memory": dyn("160Mi")})}), "restartPolicy": dyn("Always"), "securityContext": dyn({"allowPrivilegeEscalation": dyn(false), "capabilities": dyn({"drop": dyn([dyn("ALL")])}), "readOnlyRootFilesystem": dyn(true), "runAsGroup": dyn(65532), "runAsNonRoot": dyn(true), "runAsUser": dyn(65532), "seccompProfile": dyn({"type": dyn("RuntimeDefault")})}), "startupProbe": dyn({"failureThreshold": dyn(300), "httpGet": dyn({"path": dyn("/startupz"), "port": dyn(9190)}), "periodSeconds": dyn(1), "timeoutSeconds": dyn(2)}), "terminationMessagePolicy": dyn("FallbackToLogsOnError"), "volumeMounts": dyn([dyn({"mountPath": dyn("/etc/topoxy/client-credentials"), "name": dyn("topoxy-client-credentials"), "readOnly": dyn(true)}), dyn({"mountPath": dyn("/etc/topoxy/command-config"), "name": dyn("topoxy-command-config"), "readOnly": dyn(true)})])}}])
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          (has(object.spec.volumes) ? [] : [JSONPatch{op: "add", path: "/spec/volumes", value: []}])
          + (variables.secret == ""
            ? [JSONPatch{op: "add", path: "/spec/volumes/-", value: {"name": dyn("topoxy-command-config"), "secret": dyn({"defaultMode": dyn(292), "secretName": dyn("topoxy-kafka")})}}]
            : [JSONPatch{op: "add", path: "/spec/volumes/-", value: {"name": dyn("topoxy-client-credentials"), "secret": dyn({"defaultMode": dyn(292), "secretName": dyn(variables.secret)})}}, JSONPatch{op: "add", path: "/spec/volumes/-", value: {"name": dyn("topoxy-command-config"), "secret": dyn({"defaultMode": dyn(292), "secretName": dyn("topoxy-kafka")})}}])
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          ["requests", "limits"].filter(kind, !(kind in object.spec.initContainers[0].resources))
            .map(kind, JSONPatch{op: "add", path: "/spec/initContainers/0/resources/" + kind, value: {}})
          + (size(variables.cpuLimit) == 0 ? [] :
            [JSONPatch{op: "add", path: "/spec/initContainers/0/resources/limits/cpu", value: variables.cpuLimit[0]}]
            + (!variables.podResources.?limits.?cpu.hasValue() ? [] : [JSONPatch{op: "add", path: "/spec/resources/limits/cpu", value:
              string(int(quantity(variables.podResources.limits.cpu).asApproximateFloat() * 1000.0 + 0.5) + int(quantity(variables.cpuLimit[0]).asApproximateFloat() * 1000.0 + 0.5)) + "m"}]))
          + (size(variables.cpuRequest) == 0 ? [] :
            [JSONPatch{op: "add", path: "/spec/initContainers/0/resources/requests/cpu", value: variables.cpuRequest[0]}]
            + (!variables.podResources.?requests.?cpu.hasValue() ? [] : [JSONPatch{op: "add", path: "/spec/resources/requests/cpu", value:
              string(int(quantity(variables.podResources.requests.cpu).asApproximateFloat() * 1000.0 + 0.5) + int(quantity(variables.cpuRequest[0]).asApproximateFloat() * 1000.0 + 0.5)) + "m"}]))
          + (size(variables.memoryLimit) == 0 ? [] :
            [JSONPatch{op: "add", path: "/spec/initContainers/0/resources/limits/memory", value: variables.memoryLimit[0]}]
            + (!variables.podResources.?limits.?memory.hasValue() ? [] : [JSONPatch{op: "add", path: "/spec/resources/limits/memory", value:
              [int(quantity(variables.podResources.limits.memory).asApproximateFloat() + 0.5) + int(quantity(variables.memoryLimit[0]).asApproximateFloat() + 0.5)].map(bytes, bytes % 1048576 == 0 ? string(bytes / 1048576) + "Mi" : string(bytes))[0]}]))
          + (size(variables.memoryRequest) == 0 ? [] :
            [JSONPatch{op: "add", path: "/spec/initContainers/0/resources/requests/memory", value: variables.memoryRequest[0]}]
            + (!variables.podResources.?requests.?memory.hasValue() ? [] : [JSONPatch{op: "add", path: "/spec/resources/requests/memory", value:
              [int(quantity(variables.podResources.requests.memory).asApproximateFloat() + 0.5) + int(quantity(variables.memoryRequest[0]).asApproximateFloat() + 0.5)].map(bytes, bytes % 1048576 == 0 ? string(bytes / 1048576) + "Mi" : string(bytes))[0]}]))
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          [JSONPatch{op: "add", path: "/metadata/labels/topoxy.dev~1sidecar", value: "af0d1303a2"}]
    # A variable is replaced in its place, because later ones may refer to it.
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          variables.application < 0 ? [] :
          (size(variables.names) > 0 ? [] : [JSONPatch{op: "add", path: variables.path, value: []}])
          + (variables.secret == "" ? [
            ["KAFKA_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["KAFKA_SECURITY_PROTOCOL","SASL_PLAINTEXT"],
            ["QUARKUS_KAFKA_STREAMS_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["QUARKUS_KAFKA_STREAMS_SECURITY_PROTOCOL","SASL_PLAINTEXT"],
            ["SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS","127.0.0.1:19092"],
            ["SPRING_CLOUD_STREAM_KAFKA_BINDER_CONFIGURATION_SECURITY_PROTOCOL","SASL_PLAINTEXT"],
            ["SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_BROKERS","127.0.0.1:19092"],
            ["SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_CONFIGURATION_SECURITY_PROTOCOL","SASL_PLAINTEXT"],
            ["SPRING_KAFKA_BOOTSTRAPSERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_PROPERTIES_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_PROPERTIES_SECURITY_PROTOCOL","SASL_PLAINTEXT"],
            ["SPRING_KAFKA_SECURITY_PROTOCOL","SASL_PLAINTEXT"],
            ["SPRING_KAFKA_STREAMS_BOOTSTRAPSERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_STREAMS_PROPERTIES_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_STREAMS_PROPERTIES_SECURITY_PROTOCOL","SASL_PLAINTEXT"],
            ["SPRING_KAFKA_STREAMS_SECURITY_PROTOCOL","SASL_PLAINTEXT"],
          ] : [
            ["KAFKA_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["KAFKA_SECURITY_PROTOCOL","PLAINTEXT"],
            ["QUARKUS_KAFKA_STREAMS_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["QUARKUS_KAFKA_STREAMS_SECURITY_PROTOCOL","PLAINTEXT"],
            ["SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS","127.0.0.1:19092"],
            ["SPRING_CLOUD_STREAM_KAFKA_BINDER_CONFIGURATION_SECURITY_PROTOCOL","PLAINTEXT"],
            ["SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_BROKERS","127.0.0.1:19092"],
            ["SPRING_CLOUD_STREAM_KAFKA_STREAMS_BINDER_CONFIGURATION_SECURITY_PROTOCOL","PLAINTEXT"],
            ["SPRING_KAFKA_BOOTSTRAPSERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_PROPERTIES_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_PROPERTIES_SECURITY_PROTOCOL","PLAINTEXT"],
            ["SPRING_KAFKA_SECURITY_PROTOCOL","PLAINTEXT"],
            ["SPRING_KAFKA_STREAMS_BOOTSTRAPSERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_STREAMS_PROPERTIES_BOOTSTRAP_SERVERS","127.0.0.1:19092"],
            ["SPRING_KAFKA_STREAMS_PROPERTIES_SECURITY_PROTOCOL","PLAINTEXT"],
            ["SPRING_KAFKA_STREAMS_SECURITY_PROTOCOL","PLAINTEXT"],
          ]).map(e, JSONPatch{
            op: e[0] in variables.names ? "replace" : "add",
            path: variables.path + "/" + (e[0] in variables.names ? string(variables.names.lastIndexOf(e[0])) : "-"),
            value: Object.spec.containers.env{name: e[0], value: e[1]}
          })
---
# Source: topoxy/templates/policy-limit-ranges.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: limit-ranges.topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  paramKind: {apiVersion: v1, kind: LimitRange}
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels:
        "topoxy.dev/inject": "true"
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: "*"
  variables:
    - name: index
      expression: object.spec.?initContainers.orValue([]).map(c, string(c.name)).indexOf("topoxy")
    - name: path
      expression: '"/spec/initContainers/" + string(variables.index)'
    - name: resources
      expression: object.spec.initContainers[variables.index].resources
    - name: ranges
      expression: params.spec.limits.filter(range, range.type == "Container")
    - name: cpuLimit
      expression: int(quantity(variables.resources.?limits.?cpu.orValue("0")).asApproximateFloat() * 1000.0 + 0.5)
    - name: cpuMax
      expression: int(quantity(variables.ranges[0].?max.?cpu.orValue("0")).asApproximateFloat() * 1000.0 + 0.5)
    - name: cpuMin
      expression: int(quantity(variables.ranges[0].?min.?cpu.orValue("0")).asApproximateFloat() * 1000.0 + 0.5)
    - name: cpuRequest
      expression: int(quantity(variables.resources.?requests.?cpu.orValue("0")).asApproximateFloat() * 1000.0 + 0.5)
    - name: cpuRatio
      expression: quantity(variables.ranges[0].?maxLimitRequestRatio.?cpu.orValue("1E")).asApproximateFloat()
    - name: cpuFittedLimit
      expression: >-
        variables.cpuLimit == 0 ? 0
        : variables.cpuMax > 0 && variables.cpuLimit > variables.cpuMax
          ? [variables.cpuMax, 0].max()
        : [variables.cpuLimit, variables.cpuMin].max()
    - name: cpuFittedRequest
      expression: >-
        [variables.cpuLimit == 0 ? variables.cpuRequest : [variables.cpuRequest, variables.cpuFittedLimit].min(),
         variables.cpuMin,
         int(double(variables.cpuFittedLimit) / variables.cpuRatio + 0.999)].max()
    - name: memoryLimit
      expression: int(quantity(variables.resources.?limits.?memory.orValue("0")).asApproximateFloat() + 0.5)
    - name: memoryMax
      expression: int(quantity(variables.ranges[0].?max.?memory.orValue("0")).asApproximateFloat() + 0.5)
    - name: memoryMin
      expression: int(quantity(variables.ranges[0].?min.?memory.orValue("0")).asApproximateFloat() + 0.5)
    - name: memoryRequest
      expression: int(quantity(variables.resources.?requests.?memory.orValue("0")).asApproximateFloat() + 0.5)
    - name: memoryRatio
      expression: quantity(variables.ranges[0].?maxLimitRequestRatio.?memory.orValue("1E")).asApproximateFloat()
    - name: memoryFittedLimit
      expression: >-
        variables.memoryLimit == 0 ? 0
        : variables.memoryMax > 0 && variables.memoryLimit > variables.memoryMax
          ? [variables.memoryMax, [variables.memoryLimit, 256 * 1024 * 1024].min()].max()
        : [variables.memoryLimit, variables.memoryMin].max()
    - name: memoryFittedRequest
      expression: >-
        [variables.memoryLimit == 0 ? variables.memoryRequest : [variables.memoryRequest, variables.memoryFittedLimit].min(),
         variables.memoryMin,
         int(double(variables.memoryFittedLimit) / variables.memoryRatio + 0.999)].max()
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          variables.index < 0 || size(variables.ranges) == 0 ? [] : []
          + (variables.cpuFittedLimit == variables.cpuLimit ? [] : [JSONPatch{
            op: "add", path: variables.path + "/resources/limits/cpu",
            value: string(variables.cpuFittedLimit) + "m"}])
          + (variables.cpuFittedRequest == variables.cpuRequest ? [] : [JSONPatch{
            op: "add", path: variables.path + "/resources/requests/cpu",
            value: string(variables.cpuFittedRequest) + "m"}])
          + (variables.memoryFittedLimit == variables.memoryLimit ? [] : [JSONPatch{
            op: "add", path: variables.path + "/resources/limits/memory",
            value: [variables.memoryFittedLimit].map(bytes, bytes % 1048576 == 0 ? string(bytes / 1048576) + "Mi" : string(bytes))[0]}])
          + (variables.memoryFittedRequest == variables.memoryRequest ? [] : [JSONPatch{
            op: "add", path: variables.path + "/resources/requests/memory",
            value: [variables.memoryFittedRequest].map(bytes, bytes % 1048576 == 0 ? string(bytes / 1048576) + "Mi" : string(bytes))[0]}])
---
# Source: topoxy/templates/policy-meshes.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: meshes.topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels:
        "topoxy.dev/inject": "true"
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: "*"
  variables:
    - name: index
      expression: object.spec.?initContainers.orValue([]).map(c, string(c.name)).indexOf("topoxy")
    - name: path
      expression: '"/spec/initContainers/" + string(variables.index)'
    - name: startOrder
      expression: (object.spec.initContainers + object.spec.containers).map(c, string(c.name))
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          variables.index < 0
            || !has(object.spec.initContainers[variables.index].startupProbe)
            || !["istio-proxy", "linkerd-proxy"].exists(proxy, variables.startOrder.indexOf(proxy) > variables.index) ? [] : [
            JSONPatch{op: "remove", path: variables.path + "/startupProbe"},
            JSONPatch{op: "add", path: variables.path + "/startupProbe", value:
              {"exec": dyn({"command": dyn([dyn("java"), dyn("@topoxy"), dyn("health"), dyn("--probe"), dyn("startup"), dyn("--wait"), dyn("300"), dyn("--admin"), dyn("http://127.0.0.1:9190")])}), "failureThreshold": dyn(2), "periodSeconds": dyn(1), "timeoutSeconds": dyn(300)}},
            JSONPatch{op: "add", path: variables.path + "/livenessProbe/initialDelaySeconds", value: 300}
          ]
---
# Source: topoxy/templates/mutatingadmissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  policyName: topoxy.streams.topoxy.dev
---
# Source: topoxy/templates/policy-limit-ranges.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: limit-ranges.topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  policyName: limit-ranges.topoxy.streams.topoxy.dev
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
---
# Source: topoxy/templates/policy-meshes.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: meshes.topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  policyName: meshes.topoxy.streams.topoxy.dev
---
# Source: topoxy/templates/policy-annotations.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: annotations.topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], scope: "*"}
      - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments, statefulsets, daemonsets], scope: "*"}
      - {apiGroups: [batch], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [jobs, cronjobs], scope: "*"}
  matchConditions:
    - name: has-the-label
      expression: >-
        dyn(object).spec.?jobTemplate.spec.template.or(dyn(object).spec.?template).orValue(dyn(object))
          .?metadata.?labels[?"topoxy.dev/inject"].orValue("") == "true"
  variables:
    - name: pod
      expression: dyn(object).spec.?jobTemplate.spec.template.or(dyn(object).spec.?template).orValue(dyn(object))
    - name: annotations
      expression: variables.pod.metadata.?annotations.orValue({})
    - name: application
      expression: >-
        string(variables.annotations[?"topoxy.dev/container"]
          .or(variables.annotations[?"kubectl.kubernetes.io/default-container"]).orValue(""))
  validations:
    - expression: variables.application == "" || variables.pod.spec.containers.exists(c, c.name == variables.application)
      messageExpression: >-
        "the pod has no container '" + variables.application + "', so its application bypasses Topoxy:"
        + " set the annotation topoxy.dev/container to the name of the application's container"
    - expression: isQuantity(string(variables.annotations[?"topoxy.dev/cpu-request"].orValue("1")))
      message: "the annotation topoxy.dev/cpu-request is ignored: set it to a quantity such as 500m"
    - expression: isQuantity(string(variables.annotations[?"topoxy.dev/cpu-limit"].orValue("1")))
      message: "the annotation topoxy.dev/cpu-limit is ignored: set it to a quantity such as 500m"
    - expression: isQuantity(string(variables.annotations[?"topoxy.dev/memory-request"].orValue("1")))
      message: "the annotation topoxy.dev/memory-request is ignored: set it to a quantity such as 512Mi"
    - expression: isQuantity(string(variables.annotations[?"topoxy.dev/memory-limit"].orValue("1")))
      message: "the annotation topoxy.dev/memory-limit is ignored: set it to a quantity such as 512Mi"
---
# Source: topoxy/templates/policy-annotations.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: annotations.topoxy.streams.topoxy.dev
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: sidecar
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  policyName: annotations.topoxy.streams.topoxy.dev
  validationActions: [Warn]
