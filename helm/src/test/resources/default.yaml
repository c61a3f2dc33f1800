---
# Source: topoxy/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: topoxy
  namespace: "streams"
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: gateway
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "topoxy"
      app.kubernetes.io/instance: "topoxy"
      app.kubernetes.io/component: gateway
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
    app.kubernetes.io/component: gateway
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
automountServiceAccountToken: false
---
# Source: topoxy/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: topoxy
  namespace: "streams"
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: gateway
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: gateway
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    - name: broker-0
      port: 9093
      targetPort: broker-0
    - name: broker-1
      port: 9094
      targetPort: broker-1
    - name: broker-2
      port: 9095
      targetPort: broker-2
    - name: broker-3
      port: 9096
      targetPort: broker-3
    - name: broker-4
      port: 9097
      targetPort: broker-4
    - name: broker-5
      port: 9098
      targetPort: broker-5
    - name: broker-6
      port: 9099
      targetPort: broker-6
    - name: broker-7
      port: 9100
      targetPort: broker-7
    - name: broker-8
      port: 9101
      targetPort: broker-8
    - name: broker-9
      port: 9102
      targetPort: broker-9
    - name: broker-10
      port: 9103
      targetPort: broker-10
    - name: broker-11
      port: 9104
      targetPort: broker-11
    - name: broker-12
      port: 9105
      targetPort: broker-12
    - name: broker-13
      port: 9106
      targetPort: broker-13
    - name: broker-14
      port: 9107
      targetPort: broker-14
    - name: broker-15
      port: 9108
      targetPort: broker-15
    - name: broker-16
      port: 9109
      targetPort: broker-16
    - name: broker-17
      port: 9110
      targetPort: broker-17
    - name: broker-18
      port: 9111
      targetPort: broker-18
    - name: broker-19
      port: 9112
      targetPort: broker-19
    - name: broker-20
      port: 9113
      targetPort: broker-20
    - name: broker-21
      port: 9114
      targetPort: broker-21
    - name: broker-22
      port: 9115
      targetPort: broker-22
    - name: broker-23
      port: 9116
      targetPort: broker-23
    - name: broker-24
      port: 9117
      targetPort: broker-24
    - name: broker-25
      port: 9118
      targetPort: broker-25
    - name: broker-26
      port: 9119
      targetPort: broker-26
    - name: broker-27
      port: 9120
      targetPort: broker-27
    - name: broker-28
      port: 9121
      targetPort: broker-28
    - name: broker-29
      port: 9122
      targetPort: broker-29
    - name: broker-30
      port: 9123
      targetPort: broker-30
    - name: broker-31
      port: 9124
      targetPort: broker-31
    - name: broker-32
      port: 9125
      targetPort: broker-32
    - name: broker-33
      port: 9126
      targetPort: broker-33
    - name: broker-34
      port: 9127
      targetPort: broker-34
    - name: broker-35
      port: 9128
      targetPort: broker-35
    - name: broker-36
      port: 9129
      targetPort: broker-36
    - name: broker-37
      port: 9130
      targetPort: broker-37
    - name: broker-38
      port: 9131
      targetPort: broker-38
    - name: broker-39
      port: 9132
      targetPort: broker-39
    - name: broker-40
      port: 9133
      targetPort: broker-40
    - name: broker-41
      port: 9134
      targetPort: broker-41
    - name: broker-42
      port: 9135
      targetPort: broker-42
    - name: broker-43
      port: 9136
      targetPort: broker-43
    - name: broker-44
      port: 9137
      targetPort: broker-44
    - name: broker-45
      port: 9138
      targetPort: broker-45
    - name: broker-46
      port: 9139
      targetPort: broker-46
    - name: broker-47
      port: 9140
      targetPort: broker-47
    - name: broker-48
      port: 9141
      targetPort: broker-48
    - name: broker-49
      port: 9142
      targetPort: broker-49
    - name: broker-50
      port: 9143
      targetPort: broker-50
    - name: broker-51
      port: 9144
      targetPort: broker-51
    - name: broker-52
      port: 9145
      targetPort: broker-52
    - name: broker-53
      port: 9146
      targetPort: broker-53
    - name: broker-54
      port: 9147
      targetPort: broker-54
    - name: broker-55
      port: 9148
      targetPort: broker-55
    - name: broker-56
      port: 9149
      targetPort: broker-56
    - name: broker-57
      port: 9150
      targetPort: broker-57
    - name: broker-58
      port: 9151
      targetPort: broker-58
    - name: broker-59
      port: 9152
      targetPort: broker-59
    - name: broker-60
      port: 9153
      targetPort: broker-60
---
# Source: topoxy/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: topoxy-admin
  namespace: "streams"
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: gateway
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
    topoxy.dev/service: admin
spec:
  # Gateways are not ready while the brokers are down, which is when the web page is needed.
  publishNotReadyAddresses: true
  type: ClusterIP
  selector:
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: gateway
  ports:
    - name: admin
      port: 9190
      targetPort: admin
---
# Source: topoxy/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: topoxy
  namespace: "streams"
  labels:
    helm.sh/chart: topoxy-0.10.0
    app.kubernetes.io/name: "topoxy"
    app.kubernetes.io/instance: "topoxy"
    app.kubernetes.io/component: gateway
    app.kubernetes.io/version: "0.10.0"
    app.kubernetes.io/part-of: topoxy
    app.kubernetes.io/managed-by: Helm
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "topoxy"
      app.kubernetes.io/instance: "topoxy"
      app.kubernetes.io/component: gateway
  template:
    metadata:
      labels:
        helm.sh/chart: topoxy-0.10.0
        app.kubernetes.io/name: "topoxy"
        app.kubernetes.io/instance: "topoxy"
        app.kubernetes.io/component: gateway
        app.kubernetes.io/version: "0.10.0"
        app.kubernetes.io/part-of: topoxy
        app.kubernetes.io/managed-by: Helm
    spec:
      serviceAccountName: topoxy
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 35
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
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
                  generated.token.file: /dev/shm/topoxy-9190.token
                  listen: 0.0.0.0:9190
                  open: metrics
                clusters:
                - advertised: topoxy.streams.svc.cluster.local:9092
                  allow.hidden.addresses: true
                  bootstrap.servers: kafka:9092
                  listen: 0.0.0.0:9092
                  name: main
                  topology.description:
                    group.streams.topology.description.class: kafka
                shutdown.deadline.ms: 20000
                shutdown.delay.ms: 10000
            - name: TOPOXY_ADMIN_TOKEN_FILE
              value: /dev/shm/topoxy-9190.token
            - name: TOPOXY_LOG_LEVEL
              value: INFO
            - name: TOPOXY_LOG_FORMAT
              value: text
          ports:
            - name: kafka
              containerPort: 9092
            - name: broker-0
              containerPort: 9093
            - name: broker-1
              containerPort: 9094
            - name: broker-2
              containerPort: 9095
            - name: broker-3
              containerPort: 9096
            - name: broker-4
              containerPort: 9097
            - name: broker-5
              containerPort: 9098
            - name: broker-6
              containerPort: 9099
            - name: broker-7
              containerPort: 9100
            - name: broker-8
              containerPort: 9101
            - name: broker-9
              containerPort: 9102
            - name: broker-10
              containerPort: 9103
            - name: broker-11
              containerPort: 9104
            - name: broker-12
              containerPort: 9105
            - name: broker-13
              containerPort: 9106
            - name: broker-14
              containerPort: 9107
            - name: broker-15
              containerPort: 9108
            - name: broker-16
              containerPort: 9109
            - name: broker-17
              containerPort: 9110
            - name: broker-18
              containerPort: 9111
            - name: broker-19
              containerPort: 9112
            - name: broker-20
              containerPort: 9113
            - name: broker-21
              containerPort: 9114
            - name: broker-22
              containerPort: 9115
            - name: broker-23
              containerPort: 9116
            - name: broker-24
              containerPort: 9117
            - name: broker-25
              containerPort: 9118
            - name: broker-26
              containerPort: 9119
            - name: broker-27
              containerPort: 9120
            - name: broker-28
              containerPort: 9121
            - name: broker-29
              containerPort: 9122
            - name: broker-30
              containerPort: 9123
            - name: broker-31
              containerPort: 9124
            - name: broker-32
              containerPort: 9125
            - name: broker-33
              containerPort: 9126
            - name: broker-34
              containerPort: 9127
            - name: broker-35
              containerPort: 9128
            - name: broker-36
              containerPort: 9129
            - name: broker-37
              containerPort: 9130
            - name: broker-38
              containerPort: 9131
            - name: broker-39
              containerPort: 9132
            - name: broker-40
              containerPort: 9133
            - name: broker-41
              containerPort: 9134
            - name: broker-42
              containerPort: 9135
            - name: broker-43
              containerPort: 9136
            - name: broker-44
              containerPort: 9137
            - name: broker-45
              containerPort: 9138
            - name: broker-46
              containerPort: 9139
            - name: broker-47
              containerPort: 9140
            - name: broker-48
              containerPort: 9141
            - name: broker-49
              containerPort: 9142
            - name: broker-50
              containerPort: 9143
            - name: broker-51
              containerPort: 9144
            - name: broker-52
              containerPort: 9145
            - name: broker-53
              containerPort: 9146
            - name: broker-54
              containerPort: 9147
            - name: broker-55
              containerPort: 9148
            - name: broker-56
              containerPort: 9149
            - name: broker-57
              containerPort: 9150
            - name: broker-58
              containerPort: 9151
            - name: broker-59
              containerPort: 9152
            - name: broker-60
              containerPort: 9153
            - name: admin
              containerPort: 9190
          startupProbe:
            httpGet:
              path: /startupz
              port: admin
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            periodSeconds: 5
            timeoutSeconds: 5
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
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "topoxy"
              app.kubernetes.io/instance: "topoxy"
              app.kubernetes.io/component: gateway
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "topoxy"
              app.kubernetes.io/instance: "topoxy"
              app.kubernetes.io/component: gateway
