# Do not edit: deploy/helm/generate prints this file from the chart.
# Three nodes in Kubernetes, each with a volume of its own. docs/start/install.md explains how to use this file.
# The pods start when the Secret torc exists. It is not part of this file, so that no two clusters share its values.
#   kubectl create secret generic torc \
#     --from-literal=TORC_REQUIREPASS="$(openssl rand -hex 24)" \
#     --from-literal=TORC_CLUSTER_SECRET="$(openssl rand -hex 32)"
#   kubectl apply -f kubernetes.yaml
---
# Source: torc/templates/network.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: torc
  labels: {app: "torc"}
spec:
  podSelector:
    matchLabels: {app: "torc"}
  policyTypes: [Ingress]
  ingress:
  # Only the nodes reach the port for peers.
  - from:
    - podSelector:
        matchLabels: {app: "torc"}
    ports:
    - {port: 17001}
    - {port: 17001, protocol: UDP}
  # Clients and Prometheus need the password. To admit only some pods, add "from" here.
  - ports:
    - {port: 7001}
    - {port: 9001}
    - {port: 8001}
    - {port: 27001}

---
# Source: torc/templates/nodes.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: torc
  labels: {app: "torc"}
spec:
  # Two of three replicas are a quorum.
  maxUnavailable: 1
  selector:
    matchLabels: {app: "torc"}
---
# Source: torc/templates/network.yaml
apiVersion: v1
kind: Service
metadata:
  # The names of the nodes, such as torc-0.torc. Other nodes and cluster clients use them.
  name: torc
  labels: {app: "torc"}
spec:
  clusterIP: None
  # The nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: "torc"}
  ports:
  - {name: clients, port: 7001}
  - {name: cluster-clients, port: 9001}
  - {name: http, port: 8001}
  - {name: sentinel, port: 27001}
  - {name: peers, port: 17001}
  - {name: gossip, port: 17001, protocol: UDP}
---
# Source: torc/templates/network.yaml
apiVersion: v1
kind: Service
metadata:
  # Any node that is ready. Plain clients and Sentinel clients use this name.
  name: torc-clients
  labels: {app: "torc"}
spec:
  selector: {app: "torc"}
  ports:
  - {name: clients, port: 7001}
  - {name: sentinel, port: 27001}
---
# Source: torc/templates/network.yaml
apiVersion: v1
kind: Service
metadata:
  # This name has an address only while some pod is ready and not deleted. The hook preStop looks it up.
  name: torc-ready
  labels: {app: "torc"}
spec:
  clusterIP: None
  selector: {app: "torc"}
  ports:
  - {name: clients, port: 7001}
---
# Source: torc/templates/nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: torc
  labels: {app: "torc"}
spec:
  # A greater number adds nodes. Before you choose a smaller one, read docs/operate/topology.md.
  replicas: 3
  serviceName: torc
  # The founders become ready together. With this policy an update deletes a pod while another one is down, and it
  # ignores the disruption budget. So the hook preStop keeps the majority.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: "torc"}
  template:
    metadata:
      labels: {app: "torc"}
    spec:
      # Kubernetes would describe these services in variables that begin with TORC_.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 43290
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: "torc"}}}
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels: {app: "torc"}
      containers:
      - name: torc
        image: torc:0.7.0-SNAPSHOT
        # The first pods found the cluster. Further ones join it.
        command:
        - bash
        - -c
        - '[ "${TORC_NAME##*-}" -lt 3 ] || export TORC_TOPOLOGY_JOIN=yes; exec torc server'
        # The password of clients, and the key by which the nodes recognise each other.
        envFrom:
        - secretRef: {name: torc}
        env:
        # For torc status and the other commands within a pod. No pod starts with a Secret that lacks the password.
        - name: REDISCLI_AUTH
          valueFrom: {secretKeyRef: {name: torc, key: TORC_REQUIREPASS}}
        - name: TORC_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - {name: TORC_ANNOUNCE_HOST, value: $(TORC_NAME).torc.$(NAMESPACE).svc}
        - name: TORC_CLIENT_STOP_DELAY
          value: "10s"
        - name: TORC_CLUSTER_EXPECT
          value: "3"
        - name: TORC_CLUSTER_SEEDS
          value: "torc-0.torc:7001,torc-1.torc:7001,torc-2.torc:7001"
        - name: TORC_SENTINEL_NAMES
          value: "mymaster,torc"
        ports:
        - {name: clients, containerPort: 7001}
        - {name: cluster-clients, containerPort: 9001}
        - {name: http, containerPort: 8001}
        - {name: sentinel, containerPort: 27001}
        - {name: peers, containerPort: 17001}
        - {name: gossip, containerPort: 17001, protocol: UDP}
        # A deleted pod keeps serving while its stop would take a majority, until the missing node is back.
        # It does not wait if its node is silent or unready, if no node is missing (N below 3), or if no other pod stays.
        lifecycle:
          preStop:
            exec:
              command:
              - bash
              - -c
              - |
                a_pod_stays() { getent hosts torc-ready || ! getent hosts kubernetes.default.svc; }
                is_ready() {
                  printf 'GET /health HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3 &&
                    read -rt 10 _ code _ <&3 && ((code == 200))
                } 3<>/dev/tcp/127.0.0.1/8001
                doubts=0
                until ((SECONDS >= 43200)) || answer=$(torc ok-to-stop "$TORC_NAME"); do
                  if [[ $answer == *'replicas; '* ]] && is_ready 2>/dev/null && a_pod_stays >/dev/null; then
                    doubts=0
                  elif ((++doubts == 3)); then
                    break
                  fi
                  sleep 5
                done
        # A restore or a migration may take hours.
        startupProbe:
          httpGet: {path: /live, port: http}
          timeoutSeconds: 10
          periodSeconds: 2
          failureThreshold: 43200
          terminationGracePeriodSeconds: 90
        # A node is ready when it has caught up. So a rolling update stops the next one only then.
        readinessProbe:
          httpGet: {path: /health, port: http}
          timeoutSeconds: 10
          # Until the DNS cache has its new address, the other nodes cannot reach a pod that was made again.
          initialDelaySeconds: 45
          periodSeconds: 2
        # A node whose disk is full, or that waits for other nodes, is not ready. A restart would not help.
        livenessProbe:
          httpGet: {path: /live, port: http}
          timeoutSeconds: 10
          periodSeconds: 10
          failureThreshold: 6
          terminationGracePeriodSeconds: 90
        resources:
          limits:
            memory: 1536Mi
          requests:
            cpu: "1"
            memory: 1536Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /var/lib/torc}
        - {name: run, mountPath: /run/torc}
        - {name: tmp, mountPath: /tmp}
      volumes:
      # Here the node notes how far its log has come. The note survives a killed process, but not the machine.
      - name: run
        emptyDir: {medium: Memory, sizeLimit: 1Mi}
      - name: tmp
        emptyDir: {sizeLimit: 256Mi}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 20Gi}
