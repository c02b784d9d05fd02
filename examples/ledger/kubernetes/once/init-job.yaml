# Founds the cluster. Create it once per deployment; "kubectl apply -f kubernetes" leaves it out.
apiVersion: batch/v1
kind: Job
metadata:
  name: ledger-init
spec:
  # An attempt fails until all three pods listen. They need not be ready.
  backoffLimit: 10
  template:
    metadata:
      # Not the members' label, so that the services and the disruption budget ignore this pod.
      labels:
        app.kubernetes.io/name: ledger-init
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: init
          image: raftwire-ledger:0.3.0
          command:
            - java
            - --enable-native-access=ALL-UNNAMED
            - -cp
            - "@/app/jib-classpath-file"
            - io.raftwire.examples.ledger.Init
            - https://ledger-0.ledger-peers:2380
            - /etc/ledger/cluster.secret
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: credentials
              mountPath: /etc/ledger
              readOnly: true
      volumes:
        - name: credentials
          secret:
            secretName: ledger
            items:
              - key: cluster.secret
                path: cluster.secret
