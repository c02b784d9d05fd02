apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ledger
spec:
  serviceName: ledger-peers
  replicas: 3
  # The first pod cannot become ready alone, so the default policy would never start the second.
  podManagementPolicy: Parallel
  # With that policy, RollingUpdate would delete a second pod while one is down. Use update.sh.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: ledger
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ledger
    spec:
      automountServiceAccountToken: false
      # Spring would read variables such as LEDGER_PORT as properties.
      enableServiceLinks: false
      # Covers the preStop hook, Spring's 30 s for open requests, and the leadership transfer.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ledger
      containers:
        - name: ledger
          image: raftwire-ledger:0.3.0
          command:
            - java
            - -XX:MaxRAMPercentage=50
            - -XX:+ExitOnOutOfMemoryError
            - --enable-native-access=ALL-UNNAMED
            - -cp
            - "@/app/jib-classpath-file"
            - io.raftwire.examples.ledger.LedgerApplication
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # The member listens on all addresses at this URL's port.
            - name: RAFTWIRE_URL
              value: https://$(POD_NAME).ledger-peers:2380
            # Stays the same when replicas grows: further pods join through these.
            - name: RAFTWIRE_INITIALMEMBERS
              value: https://ledger-0.ledger-peers:2380,https://ledger-1.ledger-peers:2380,https://ledger-2.ledger-peers:2380
            - name: RAFTWIRE_SECRETFILE
              value: /etc/ledger/cluster.secret
            - name: RAFTWIRE_CLUSTERNAME
              value: ledger
            # A subdirectory, because the root of a volume may contain lost+found.
            - name: RAFTWIRE_DIRECTORY
              value: /var/lib/ledger/data
            - name: SERVER_ADDRESS
              value: 0.0.0.0
            - name: SERVER_PORT
              value: "8080"
            - name: LEDGER_TOKENFILE
              value: /etc/ledger/api.token
            - name: LEDGER_METRICSTOKENFILE
              value: /etc/ledger/metrics.token
          ports:
            - name: http
              containerPort: 8080
            - name: peer
              containerPort: 2380
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 300
          # Does not depend on a quorum: a restart would not bring one back.
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          # Tolerates an election, during which no member is ready.
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 5
          lifecycle:
            # Serves requests until the service has stopped sending them. Needs Kubernetes 1.30.
            preStop:
              sleep:
                seconds: 3
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/ledger
            # Without a subPath, so that the files follow an update of the Secret.
            - name: credentials
              mountPath: /etc/ledger
              readOnly: true
            # SQLite and Netty unpack their native libraries here.
            - name: tmp
              mountPath: /tmp
      volumes:
        # core/docs/kubernetes.md has the command that creates it. No pod starts without it.
        - name: credentials
          secret:
            secretName: ledger
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
