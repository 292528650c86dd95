# Clients outside Kubernetes connect through an internal load balancer of the cloud provider. They send the
# password in plaintext unless you add spec.tls.
apiVersion: paxoskv.dev/v1alpha1
kind: PaxosCluster
metadata:
  name: outside
spec:
  service:
    type: LoadBalancer
    annotations:
      networking.gke.io/load-balancer-type: Internal
  networkPolicy:
    clients:
      - ipBlock:
          cidr: 10.0.0.0/8
